//! Generates expressions from a seeded grammar. Most operands are well typed, and a few deliberately are not.

/// The engine knows these values, and the evaluator does not.
pub(super) const LOCALS: &str = r#"locals {
  a      = "a"
  path   = "../x/"
  empty  = ""
  number = 1
  flag   = true
  none   = null
  list   = tolist(["b", "a"])
  set    = toset(["b", "a"])
  map    = tomap({ a = "x", c = "y" })
}
"#;

/// Names, types and defaults.
pub(super) const VARIABLES: [(&str, &str, &str); 12] = [
    ("text", "string", "1.50"),
    ("none", "string", "null"),
    ("number", "number", r#""01""#),
    ("flag", "bool", r#""true""#),
    ("texts", "list(string)", r#"["b", 1, true]"#),
    ("numbers", "list(number)", r#"["2", 1]"#),
    ("mixed", "list(any)", r#"[1, "a"]"#),
    ("set", "set(string)", r#"["b", "a", "b"]"#),
    ("pair", "tuple([string, number])", r#"[1, "2"]"#),
    ("map", "map(number)", r#"{ a = "1", b = 2 }"#),
    (
        "object",
        r#"object({ a = optional(string, "x"), b = optional(bool), c = string })"#,
        "{ a = null, c = 1, d = 2 }",
    ),
    ("objects", "list(object({ a = optional(list(string), []) }))", "[{}, { a = [1] }]"),
];

/// The functions that the evaluator has a rule for.
#[rustfmt::skip]
pub(super) const FUNCTIONS: [&str; 46] = [
    "base64decode", "basename", "can", "chomp", "coalesce", "coalescelist", "compact", "concat", "contains", "dirname", "distinct",
    "element", "flatten", "format", "join", "jsondecode", "keys", "length", "lookup", "lower", "md5", "merge", "one", "replace",
    "reverse", "setintersection", "setsubtract", "setunion", "sha1", "sha256", "slice", "sort", "split", "tolist", "tomap", "toset",
    "tostring", "trimprefix", "trimspace", "trimsuffix", "try", "upper", "values", "yamldecode", "zipmap", "textdecodebase64",
];

/// In a form, `«T»` is any text, `«N»` a number, `«B»` a boolean, `«L»` a list, `«O»` an object, `«A»` any of them, and
/// `«K»` a key. `«t»`, `«l»` and so on are without additional forms. `«I»` is the item of a loop.
struct TypeGrammar {
    letter: char,
    leaves: &'static [&'static str],
    forms: &'static [&'static str],
}

#[rustfmt::skip]
const GRAMMARS: [TypeGrammar; 5] = [
    TypeGrammar {
        letter: 'T',
        leaves: &[
            r#""""#, r#""a""#, r#""b""#, r#""A b""#, r#""/""#, r#""a/b/""#, r#""/a//b""#, r#""../a/./b.tf""#, r#""a/../../b/c""#,
            r#""/../a/b""#, r#"".""#, r#""..""#, r#""1""#, r#""01""#, r#""1.0""#, r#""1e1""#, r#""-0""#, r#""+1""#, r#""true""#,
            r#""null""#, r#"" a\t\r\n\n""#, r#""\u00a0a\u2003""#, r#""e\u0301""#, r#""Éß""#, r#""İıſ""#, r#""ΟΔΟΣ я""#, r#""ǅɤ""#,
            r#""日本😀""#, r#""\u0000\u0001""#, r#""$${a}%%{b}""#, r#""%s""#, r#""a,b,,""#, "local.a", "local.a", "local.path",
            "local.empty", "var.text",
        ],
        forms: &[
            r#""${«T»}/${«T»}""#, r#""x${«A»}y""#, r#""a/${local.a}${«N»}""#, r#""${«A»}""#, r#"" a ${~ «T» ~} b ""#,
            r#""${"e"}${"\u0301"}${«T»}""#, r#""%{ if «B» }${«A»}%{ else }b%{ endif }""#, r#""%{ if «B» ~} a%{ endif }""#,
            r#""%{ for k, v in «L» }${k}=${«I»},%{ endfor }""#, "lower(«T»)", "upper(«T»)", "trimspace(«T»)", "chomp(«T»)",
            "trimprefix(«T», «t»)", "trimsuffix(«T», «t»)", r#"trimsuffix("${«T»}.tf", ".tf")"#, "replace(«T», «t», «t»)",
            r#"replace(«T», "/[ab]/", "c")"#, "basename(«T»)", "dirname(«T»)", r#"format("%s-%s", «T», «A»)"#,
            r#"format("%d%%", «N»)"#, r#"format("%d", «T»)"#, r#"format("%v/%v", «A», «N»)"#, r#"format("%03d%q", «N», «T»)"#,
            "format(«T», «T»)", r#"format("%s%s", «L»...)"#, "join(«T», «L»)", "tostring(«A»)", "coalesce(«T», «A», «T»)",
            "md5(«T»)", "sha1(«T»)", "sha256(«T»)", r#"base64decode("YQ==")"#, r#"textdecodebase64("YQ==", "UTF-8")"#,
            "element(«L», «N»)", "one(«L»)", "(«L»)[«N»]", "(«L»)[«t»]", "(«L»).0", "(«O»).a", "(«O»)[«K»]", "lookup(«O», «K», «A»)",
            "lookup(«O», «K»)", "jsonencode(«A»)", "title(«T»)", "substr(«T», «N», «N»)", r#"trimsuffix("${«T»}*", ":*")"#,
            r#"replace(«T», "/[^0-9A-Za-z-]*/", "")"#,
            r#"replace(«T», "/[-a-b.]/", "")"#, r#"replace(«T», "_a_", «t»)"#,
        ],
    },
    TypeGrammar {
        letter: 'N',
        leaves: &[
            "0", "0", "1", "1", "2", "-1", "007", "1.50", "1e3", "12e-3", "1000000", "123456789012345678901234567890", "local.number",
            "var.number",
        ],
        forms: &["(«N» + «N»)", "(«N» * 2 - 1)", "(-«N»)", "length(«L»)", "tonumber(«T»)"],
    },
    TypeGrammar {
        letter: 'B',
        leaves: &["true", "false", "true", "false", r#""true""#, "local.flag", "var.flag"],
        forms: &[
            "(«A» == «A»)", "(«T» == «T»)", "(«T» != «t»)", "(«N» == «N»)", "(«A» == null)", "(«A» != 1)", r#"(«A» == "1")"#, "(!«B»)",
            "(«B» && «B»)", "(«B» || «B»)", "(«B» || «B» && «T» == «t»)", "(«N» < «N» == «B»)", "can(«A»)", "contains(«L», «T»)",
            "(«N» >= «N»)", "(«N» <= «N»)", "(length(«L») > 1)", "(length(«T») > 1)", "startswith(«T», «t»)",
            "strcontains(«T», «t»)", "anytrue([«B», «B»])", "alltrue(«L»)", "tobool(«T»)",
        ],
    },
    TypeGrammar {
        letter: 'L',
        leaves: &[
            "[]", r#"["a"]"#, r#"["b", "a", "b"]"#, "[2, 1]", r#"[1, "a", true]"#, r#"[["b", "a"], []]"#, "local.list", "local.set",
            "var.texts", "var.numbers", "var.mixed", "var.set", "var.pair", "var.objects",
        ],
        forms: &[
            "[«T», «T»]", "[«A»]", "[«A», «A»]", "[for k, v in «L» : «I»]", "[for k, v in «L» : k]",
            r#"[for k, v in «O» : "${k}${«I»}"]"#, "[for k, v in «L» : «I» if «B»]", "[for k, v in «L» : k if v != «t»]", "(«A»)[*]",
            "[«O», «O»][*].a", "[«O»].*.a", "var.objects[*].a[*]", "[{ a = [«O»] }][*].a[*].a", "[{ a = «O» }].*.a[*].a",
            "[{ a = «L» }][*].a[0]", "[{ a = «L» }].*.a[0]", "split(«t», «T»)", r#"split("/", «T»)"#, "concat(«L», «L»)",
            "concat([«L», «L»]...)", "concat([for v in «L» : [v]]...)", "tolist(«L»)", "toset(«L»)", "sort(«L»)", "distinct(«L»)",
            "compact(«L»)", "reverse(«L»)", "slice(«L», 0, 1)", "flatten([«L», «A»])", "keys(«O»)", "values(«O»)",
            "coalescelist(«L», «L»)", "setunion(«L», «L»)", "setintersection(«L», «L»)", "setsubtract(«L», «L»)",
            r#"formatlist("%s/%s", «L», «A»)"#,
        ],
    },
    TypeGrammar {
        letter: 'O',
        leaves: &["{}", r#"{ a = "x" }"#, r#"{ a = 1, b = "1" }"#, "{ a = null }", "local.map", "var.map", "var.object"],
        forms: &[
            "{ a = «A», b = «A» }", "{ («K») = «T», («K») = «N» }", "{ a = «T», («A») = 1 }", "{ 1 = «T», 01 = «T», true = 1 }",
            "{ for k, v in «O» : k => «I» }", "{ for k, v in «L» : v => k }", "{ for k, v in «L» : v => k... }",
            "{ for k, v in «O» : «K» => v if «B» }", "merge(«O», «O»)", "merge(«O», null, «O»)", "merge([«O», «O»]...)",
            "merge([for v in «L» : { (v) = 1 }]...)", "tomap(«O»)", "zipmap([«K», «K»], [«A», «A»])",
            r#"jsondecode("{\"a\": [1.0, 1e2, null, \"e\\u0301\"], \"b\": {}}")"#, "jsondecode(«T»)", "yamldecode(«T»)",
            r#"yamldecode("a: ${«t»}\nb: [x, 'no', no, 010, 1_0, .5, -.inf, 2020-01-01, ~, -a]")"#,
            r#"yamldecode("a: x\n${«t»}: b\nno: c\n010: d\n12: e")"#, r#"yamldecode("b: &b {c: x, a: z}\na: {<<: *b, d: y}")"#,
        ],
    },
];

/// Forms that fit every type. `«S»` stands for that type.
const COMMON_FORMS: [&str; 5] =
    ["(«B» ? «S» : «S»)", "(«B» ? «S» : «S»)", "(«B» ? «S» : «A»)", "try(«S», «S»)", "try((«A»).a, (null).a, «S»)"];

pub(super) struct ExpressionGenerator {
    state: u64,
}

impl ExpressionGenerator {
    pub(super) const fn new(seed: u64) -> Self {
        Self { state: seed }
    }

    pub(super) fn expression(&mut self) -> String {
        let kind = self.pick(&['T', 'T', 'T', 'T', 'T', 'N', 'B', 'L', 'L', 'O']);
        let depth = 1 + self.random_below(3);
        self.form(kind, depth)
    }

    /// Each odd text in each form that takes a string. Chance alone would miss many of these pairs.
    pub(super) fn pairs(&mut self) -> Vec<String> {
        let mut expressions = Vec::new();
        for form in GRAMMARS.iter().flat_map(|kind| kind.forms).filter(|form| form.contains("«T»")) {
            for text in GRAMMARS[0].leaves {
                expressions.push(self.expand_form(&form.replacen("«T»", text, 1), 'T', 1));
            }
        }
        expressions
    }

    /// A linear congruential generator, so that a seed means the same everywhere.
    fn random_below(&mut self, end: usize) -> usize {
        self.state = self.state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.state >> 33).unwrap() % end
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.random_below(choices.len())]
    }

    fn form(&mut self, letter: char, depth: usize) -> String {
        let kind = GRAMMARS.iter().find(|kind| kind.letter == letter).unwrap();
        if depth == 0 {
            return self.pick(kind.leaves).to_owned();
        }
        let forms = if self.random_below(6) == 0 { &COMMON_FORMS } else { kind.forms };
        let form = self.pick(forms);
        self.expand_form(form, letter, depth)
    }

    fn expand_form(&mut self, form: &str, letter: char, depth: usize) -> String {
        let mut pieces = form.split(['«', '»']);
        let mut text = pieces.next().unwrap().to_owned();
        while let (Some(placeholder), Some(suffix)) = (pieces.next(), pieces.next()) {
            let placeholder = if placeholder == "S" { letter } else { placeholder.chars().next().unwrap() };
            text += &self.part(placeholder, depth - 1);
            text += suffix;
        }
        text
    }

    fn part(&mut self, placeholder: char, depth: usize) -> String {
        let depth = if self.random_below(3) == 0 { 0 } else { depth };
        match placeholder {
            'I' => self.pick(&["v", "v", "upper(v)", "(v == 1)"]).to_owned(),
            'K' => self
                .pick(&[r#""a""#, r#""a""#, r#""b""#, r#""c""#, "local.a", r#"(local.flag ? "b" : "a")"#])
                .to_owned(),
            't' => self.form('T', 0),
            _ if self.random_below(60) == 0 => self.pick(&["null", "var.none", "local.none"]).to_owned(),
            _ if placeholder == 'A' || self.random_below(25) == 0 => {
                let letter = self.pick(&['T', 'T', 'N', 'N', 'B', 'L', 'O']);
                self.form(letter, depth)
            }
            letter => self.form(letter, depth),
        }
    }
}
