//! Parses the native syntax of HCL in one pass. It never recovers from an error, so nothing of a file can go unseen.

use std::collections::BTreeSet;

use crate::hcl::syntax::{Attribute, Block, Body, Call, Expression, For, Operator};
use crate::hcl::template::{Piece, assemble, dedent};

/// The most blocks, expressions and directives inside each other.
const DEPTH: usize = 128;

/// Binary operators. A longer one stands before its beginning.
const OPERATORS: [&str; 13] = ["||", "&&", "==", "!=", "<=", ">=", "<", ">", "+", "-", "*", "/", "%"];

/// Where a text stops being HCL. It quotes nothing of the text.
#[derive(Debug, thiserror::Error)]
#[error("line {line}: expected {expected}")]
pub(crate) struct SyntaxError {
    line: usize,
    expected: &'static str,
}

type Parsed<T> = Result<T, SyntaxError>;

/// Parses a file. As for the engines, only its comments may be in another encoding than UTF-8.
pub(crate) fn parse(bytes: &[u8]) -> Parsed<Body> {
    let mut parser = Parser::new(bytes, 1);
    parser.take("\u{feff}");
    let body = parser.body()?;
    if parser.rest.is_empty() { Ok(body) } else { parser.fail("a name") }
}

/// Parses a template file, or a string of JSON that stands in `line`.
pub(crate) fn parse_template(bytes: &[u8], line: usize) -> Parsed<Expression> {
    let mut parser = Parser::new(bytes, line);
    let pieces = parser.pieces(End::File)?;
    parser.template(pieces)
}

/// What ends a template.
#[derive(Clone, Copy, PartialEq)]
enum End<'a> {
    Quote,
    Marker(&'a str),
    File,
}

#[derive(Clone, Copy)]
struct Parser<'a> {
    rest: &'a [u8],
    offset: usize,
    line: usize,
    depth: usize,
    /// Whether a line end is a space here. In bodies and objects it ends a value.
    joins_lines: bool,
}

const fn is_in_name(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_' || byte == b'-' || !byte.is_ascii()
}

/// Tokens.
impl<'a> Parser<'a> {
    const fn new(rest: &'a [u8], line: usize) -> Self {
        Self { rest, offset: 0, line, depth: 0, joins_lines: false }
    }

    const fn fail<T>(&self, expected: &'static str) -> Parsed<T> {
        Err(SyntaxError { line: self.line, expected })
    }

    fn advance(&mut self, count: usize) -> &'a [u8] {
        let (taken, rest) = self.rest.split_at(count.min(self.rest.len()));
        self.line += taken.iter().filter(|byte| **byte == b'\n').count();
        self.offset += taken.len();
        self.rest = rest;
        taken
    }

    fn advance_while(&mut self, fits: impl Fn(u8) -> bool) -> &'a [u8] {
        self.advance(self.rest.iter().position(|byte| !fits(*byte)).unwrap_or(usize::MAX))
    }

    fn text(&self, bytes: &'a [u8]) -> Parsed<&'a str> {
        std::str::from_utf8(bytes).or_else(|_| self.fail("UTF-8: save the file in this encoding"))
    }

    /// Takes `token` if it stands exactly here.
    fn take(&mut self, token: &str) -> bool {
        if !self.rest.starts_with(token.as_bytes()) {
            return false;
        }
        self.advance(token.len());
        true
    }

    /// Skips spaces and comments, and line ends if `lines`.
    fn skip(&mut self, lines: bool) {
        loop {
            match self.rest {
                [b' ' | b'\t' | b'\r', ..] => self.advance_while(|byte| matches!(byte, b' ' | b'\t' | b'\r')),
                [b'\n', ..] if lines => self.advance(1),
                [b'#', ..] | [b'/', b'/', ..] => self.advance_while(|byte| byte != b'\n'),
                [b'/', b'*', rest @ ..] => match rest.windows(2).position(|two| two == b"*/") {
                    Some(length) => self.advance(length + 4),
                    None => return,
                },
                _ => return,
            };
        }
    }

    /// A parser at the next token.
    fn ahead(mut self) -> Self {
        self.skip(self.joins_lines);
        self
    }

    /// Takes the next token if it is this sign or keyword.
    fn eat(&mut self, token: &str) -> bool {
        let mut next = self.ahead();
        let is_word = token.starts_with(char::is_alphabetic);
        let found = next.take(token) && !(is_word && next.rest.first().is_some_and(|byte| is_in_name(*byte)));
        if found {
            *self = next;
        }
        found
    }

    /// Takes the token between the backticks of `quoted`.
    fn require(&mut self, quoted: &'static str) -> Parsed<()> {
        if self.eat(quoted.trim_matches('`')) { Ok(()) } else { self.ahead().fail(quoted) }
    }

    fn name(&mut self) -> Parsed<String> {
        *self = self.ahead();
        match self.advance_while(is_in_name) {
            [] | [b'0'..=b'9' | b'-', ..] => self.fail("a name"),
            name => self.text(name).map(str::to_owned),
        }
    }

    fn number(&mut self) -> Parsed<String> {
        let mut start = *self;
        loop {
            self.advance_while(|byte| byte.is_ascii_digit());
            let point = usize::from(self.rest.starts_with(b"."));
            match self.rest.get(point..).unwrap_or_default() {
                [b'0'..=b'9', ..] | [b'e' | b'E', b'0'..=b'9', ..] => self.advance(point + 1),
                [b'e' | b'E', b'+' | b'-', b'0'..=b'9', ..] => self.advance(point + 2),
                _ => break,
            };
        }
        let digits = start.advance(self.offset - start.offset);
        Ok(self.text(digits)?.to_owned())
    }

    fn end_of_item(&self) -> Parsed<()> {
        if matches!(self.ahead().rest, [] | [b'\n' | b'}', ..]) { Ok(()) } else { self.fail("the end of the line") }
    }

    /// Reads something one level deeper.
    fn nested<T>(&mut self, joins_lines: bool, read: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        if self.depth >= DEPTH {
            return self.fail("at most 128 levels inside each other");
        }
        let outer = *self;
        self.depth += 1;
        self.joins_lines = joins_lines;
        let result = read(self);
        self.depth = outer.depth;
        self.joins_lines = outer.joins_lines;
        result
    }
}

/// Bodies and expressions.
impl Parser<'_> {
    fn body(&mut self) -> Parsed<Body> {
        let mut body = Body::default();
        let mut keys = BTreeSet::new();
        loop {
            self.skip(true);
            if matches!(self.rest, [] | [b'}', ..]) {
                return Ok(body);
            }
            let line = self.line;
            let start = self.offset;
            let name = self.name()?;
            if self.eat("=") {
                if !keys.insert(name.clone()) {
                    return self.fail("each argument only once");
                }
                let value_start = self.ahead().offset;
                let value = self.expression()?;
                body.attributes.push(Attribute { key: name, value, line, span: value_start..self.offset });
            } else {
                let labels = self.labels()?;
                let inner = self.nested(false, Self::body)?;
                self.require("`}`")?;
                body.blocks.push(Block { kind: name, labels, body: inner, line, span: start..self.offset });
            }
            self.end_of_item()?;
        }
    }

    fn labels(&mut self) -> Parsed<Vec<String>> {
        let mut labels = Vec::new();
        while !self.eat("{") {
            let label = if self.eat("\"") { self.quoted()?.as_str().map(str::to_owned) } else { self.name().ok() };
            let Some(label) = label else { return self.fail("`=`, a label or `{`") };
            labels.push(label);
        }
        Ok(labels)
    }

    fn expression(&mut self) -> Parsed<Expression> {
        let first = self.operand()?;
        let mut rest = Vec::new();
        loop {
            let mut next = self.ahead();
            let Some(operator) = OPERATORS.into_iter().find(|operator| next.take(operator)) else { break };
            *self = next;
            rest.push((operator, self.operand()?));
        }
        let condition = grouped(first, rest);
        if !self.eat("?") {
            return Ok(condition);
        }
        self.nested(self.joins_lines, |parser| {
            let then = parser.expression()?;
            parser.require("`:`")?;
            let otherwise = parser.expression()?;
            Ok(Expression::Conditional(Box::new([condition, then, otherwise])))
        })
    }

    fn operand(&mut self) -> Parsed<Expression> {
        *self = self.ahead();
        if self.take("!") {
            let operand = self.nested(self.joins_lines, Self::operand)?;
            return Ok(Expression::Operation(Operator::Not, vec![operand]));
        }
        if self.take("-") {
            return Ok(match self.nested(self.joins_lines, Self::operand)? {
                Expression::Number(digits) if !digits.starts_with('-') => Expression::Number(format!("-{digits}")),
                operand => Expression::Operation(Operator::Other, vec![operand]),
            });
        }
        let offset = self.offset;
        let term = self.term()?;
        let keys = self.keys()?;
        Ok(if keys.is_empty() { term } else { Expression::Traversal(Box::new(term), keys, offset) })
    }

    /// The steps of a traversal, such as `.name` and `[0]`. A splat is `None`.
    fn keys(&mut self) -> Parsed<Vec<Option<Expression>>> {
        let mut keys = Vec::new();
        while !self.ahead().rest.starts_with(b"...") {
            if self.eat("[") {
                keys.push(self.nested(true, Self::key_in_brackets)?);
            } else if self.eat(".") {
                keys.push(self.key_after_dot()?);
            } else {
                break;
            }
        }
        Ok(keys)
    }

    fn key_in_brackets(&mut self) -> Parsed<Option<Expression>> {
        let key = if self.eat("*") { None } else { Some(self.expression()?) };
        self.require("`]`")?;
        Ok(key)
    }

    fn key_after_dot(&mut self) -> Parsed<Option<Expression>> {
        if self.eat("*") {
            return Ok(None);
        }
        *self = self.ahead();
        if self.rest.first().is_some_and(u8::is_ascii_digit) {
            return Ok(Some(Expression::Number(self.number()?)));
        }
        Ok(Some(Expression::String(self.name()?)))
    }

    fn in_parentheses(&mut self) -> Parsed<Expression> {
        let inner = self.expression()?;
        self.require("`)`")?;
        Ok(inner)
    }

    fn term(&mut self) -> Parsed<Expression> {
        if self.take("\"") {
            self.quoted()
        } else if self.take("<<") {
            self.heredoc()
        } else if self.take("(") {
            self.nested(true, Self::in_parentheses)
        } else if self.take("[") {
            self.nested(true, Self::array)
        } else if self.take("{") {
            self.nested(true, Self::object)
        } else {
            match self.rest.first() {
                Some(b'0'..=b'9') => self.number().map(Expression::Number),
                Some(byte) if is_in_name(*byte) => self.variable_or_call(),
                _ => self.fail("a value"),
            }
        }
    }

    fn variable_or_call(&mut self) -> Parsed<Expression> {
        let line = self.line;
        let start = self.offset;
        let mut name = self.name()?;
        while self.eat("::") {
            name = if name == "core" { self.name()? } else { name + "::" + &self.name()? };
        }
        if self.eat("(") {
            let (arguments, expands) = self.nested(true, |parser| parser.items("`)`"))?;
            return Ok(Expression::Call(Box::new(Call { name, arguments, expands, line, span: start..self.offset })));
        }
        Ok(match name.as_str() {
            "null" => Expression::Null,
            "true" | "false" => Expression::Bool(name == "true"),
            _ => Expression::Variable(name),
        })
    }

    /// Expressions with commas between them, and whether `...` follows.
    fn items(&mut self, end: &'static str) -> Parsed<(Vec<Expression>, bool)> {
        let mut items = Vec::new();
        while self.require(end).is_err() {
            items.push(self.expression()?);
            if !self.eat(",") {
                let expands = self.eat("...");
                self.require(end)?;
                return Ok((items, expands));
            }
        }
        Ok((items, false))
    }

    fn array(&mut self) -> Parsed<Expression> {
        if self.eat("for") { self.for_loop("`]`") } else { Ok(Expression::Array(self.items("`]`")?.0)) }
    }

    fn object(&mut self) -> Parsed<Expression> {
        if self.eat("for") {
            return self.for_loop("`}`");
        }
        self.joins_lines = false;
        let mut fields = Vec::new();
        loop {
            self.skip(true);
            if self.take("}") {
                return Ok(Expression::Object(fields));
            }
            let is_in_parentheses = self.rest.starts_with(b"(");
            let key = match self.expression()? {
                Expression::Variable(name) if !is_in_parentheses => Expression::String(name),
                Expression::Null if !is_in_parentheses => Expression::String("null".to_owned()),
                Expression::Bool(flag) => Expression::String(flag.to_string()),
                key => key,
            };
            if !self.eat(":") {
                self.require("`=`")?;
            }
            fields.push((key, self.expression()?));
            if !self.eat(",") {
                self.end_of_item()?;
            }
        }
    }

    /// The names and the collection behind `for`.
    fn for_head(&mut self) -> Parsed<Box<For>> {
        let mut key_name = None;
        let mut value_name = self.name()?;
        if self.eat(",") {
            key_name = Some(value_name);
            value_name = self.name()?;
        }
        self.require("`in`")?;
        let collection = self.expression()?;
        let value = Expression::Null;
        Ok(Box::new(For { key_name, value_name, collection, key: None, value, groups: false, condition: None }))
    }

    fn for_loop(&mut self, end: &'static str) -> Parsed<Expression> {
        let mut each = self.for_head()?;
        self.require("`:`")?;
        each.value = self.expression()?;
        if self.eat("=>") {
            each.key = Some(each.value);
            each.value = self.expression()?;
        }
        each.groups = self.eat("...");
        if self.eat("if") {
            each.condition = Some(self.expression()?);
        }
        self.require(end)?;
        Ok(Expression::For(each))
    }
}

/// Groups a chain of operators by their precedence.
fn grouped(first: Expression, rest: Vec<(&str, Expression)>) -> Expression {
    if rest.is_empty() {
        return first;
    }
    let (weakest, operator) = weakest_operator(&rest);
    let mut groups = vec![(first, Vec::new())];
    for (sign, operand) in rest {
        match groups.last_mut() {
            Some((_, stronger)) if sign != weakest && operator != Operator::Other => stronger.push((sign, operand)),
            _ => groups.push((operand, Vec::new())),
        }
    }
    Expression::Operation(operator, groups.into_iter().map(|(first, rest)| grouped(first, rest)).collect())
}

/// The operator of a chain that binds last, with its sign. A chain that the analysis does not evaluate has `Other`.
fn weakest_operator(chain: &[(&str, Expression)]) -> (&'static str, Operator) {
    let count = |sign: &str| chain.iter().filter(|(operator, _)| *operator == sign).count();
    if count("||") > 0 {
        ("||", Operator::Or)
    } else if count("&&") > 0 {
        ("&&", Operator::And)
    } else if count("==") == 1 && count("!=") == 0 {
        ("==", Operator::Equal)
    } else if count("!=") == 1 && count("==") == 0 {
        ("!=", Operator::NotEqual)
    } else {
        ("", Operator::Other)
    }
}

/// Strings and heredocs.
impl Parser<'_> {
    fn quoted(&mut self) -> Parsed<Expression> {
        let pieces = self.pieces(End::Quote)?;
        self.template(pieces)
    }

    fn heredoc(&mut self) -> Parsed<Expression> {
        let is_indented = self.take("-");
        let marker = self.name()?;
        if !self.take("\n") && !self.take("\r\n") {
            return self.fail("the end of the line");
        }
        let mut pieces = self.pieces(End::Marker(&marker))?;
        if is_indented {
            dedent(&mut pieces);
        }
        self.template(pieces)
    }

    fn template(&self, pieces: Vec<Piece>) -> Parsed<Expression> {
        match assemble(&mut pieces.into_iter()) {
            Some((whole, None)) => Ok(whole),
            _ => self.fail("one end for each `%{ if }` and `%{ for }`"),
        }
    }

    fn pieces(&mut self, end: End<'_>) -> Parsed<Vec<Piece>> {
        let outer_depth = self.depth;
        let mut pieces = Vec::new();
        let mut begins_line = true;
        // `~}` strips the spaces that follow.
        let mut strips_next = false;
        while !self.takes_end(end, begins_line)? {
            let is_value = self.take("${");
            if !is_value && !self.take("%{") {
                let text = self.literal(end == End::Quote)?;
                begins_line = text.ends_with('\n');
                pieces.push(Piece::Text(if strips_next { text.trim_start().to_owned() } else { text }));
                strips_next = false;
                continue;
            }
            let strips_previous = self.take("~");
            if strips_previous && let Some(Piece::Text(before)) = pieces.last_mut() {
                before.truncate(before.trim_end().len());
            }
            let piece = self.nested(true, |parser| {
                let piece = if is_value { Piece::Value(parser.expression()?) } else { parser.directive()? };
                strips_next = parser.eat("~");
                parser.require("`}`")?;
                Ok(piece)
            })?;
            match piece {
                Piece::If(_) | Piece::For(_) => self.depth += 1,
                Piece::EndIf | Piece::EndFor if self.depth > outer_depth => self.depth -= 1,
                _ => {}
            }
            pieces.push(piece);
            begins_line = false;
        }
        Ok(pieces)
    }

    fn takes_end(&mut self, end: End<'_>, begins_line: bool) -> Parsed<bool> {
        match end {
            End::File => Ok(self.rest.is_empty()),
            _ if self.rest.is_empty() => self.fail("the end of a string"),
            End::Quote => Ok(self.take("\"")),
            End::Marker(marker) => {
                let mut next = *self;
                let is_end = begins_line
                    && self.text(next.advance_while(|byte| byte != b'\n')).is_ok_and(|line| line.trim() == marker);
                if is_end {
                    *self = next;
                }
                Ok(is_end)
            }
        }
    }

    fn directive(&mut self) -> Parsed<Piece> {
        match self.name()?.as_str() {
            "if" => self.expression().map(Piece::If),
            "for" => self.for_head().map(Piece::For),
            "else" => Ok(Piece::Else),
            "endif" => Ok(Piece::EndIf),
            "endfor" => Ok(Piece::EndFor),
            _ => self.fail("`if` or `for`"),
        }
    }

    /// Text up to the next `${` or `%{`, or to the end of the string or the line.
    fn literal(&mut self, is_quoted: bool) -> Parsed<String> {
        let mut text = String::new();
        loop {
            let plain = self.advance_while(|byte| !matches!(byte, b'$' | b'%' | b'"' | b'\\' | b'\n'));
            text.push_str(self.text(plain)?);
            match self.rest {
                [] | [b'$' | b'%', b'{', ..] => return Ok(text),
                [b'"', ..] if is_quoted => return Ok(text),
                [b'\n', ..] if is_quoted => return self.fail("the end of a string"),
                [b'\\', ..] if is_quoted => text.push(self.escape()?),
                [b'$', b'$', b'{', ..] | [b'%', b'%', b'{', ..] => {
                    text.extend(self.advance(3).iter().skip(1).copied().map(char::from));
                }
                [byte, ..] => {
                    self.advance(1);
                    text.push(char::from(*byte));
                    if *byte == b'\n' {
                        return Ok(text);
                    }
                }
            }
        }
    }

    fn escape(&mut self) -> Parsed<char> {
        let digits = match self.advance(2) {
            br"\n" => return Ok('\n'),
            br"\r" => return Ok('\r'),
            br"\t" => return Ok('\t'),
            [_, byte @ (b'"' | b'\\')] => return Ok(char::from(*byte)),
            br"\u" => self.advance(4),
            br"\U" => self.advance(8),
            _ => &[],
        };
        let letter = u32::from_str_radix(self.text(digits)?, 16).ok().and_then(char::from_u32);
        letter.map_or_else(|| self.fail("a known escape behind `\\`"), Ok)
    }
}
