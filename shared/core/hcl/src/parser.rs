//! A recursive descent parser for HCL's native syntax. It has no error recovery, so it never skips part of a file.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use crate::syntax::{Attribute, Block, Body, Expression, ForExpression, FunctionCall, Operator};
use crate::template::{TemplateToken, assemble, dedent};

/// The maximum nesting of blocks, expressions and template directives.
pub(crate) const MAX_NESTING_LEVELS: usize = 128;

/// Binary operators, ordered so that the longest match wins.
const OPERATORS: [&str; 13] = ["||", "&&", "==", "!=", "<=", ">=", "<", ">", "+", "-", "*", "/", "%"];

/// A syntax error with its line. The message never quotes the source.
#[derive(Debug, thiserror::Error)]
#[error("line {line}: expected {expected}")]
pub struct SyntaxError {
    pub(crate) line: usize,
    pub(crate) expected: &'static str,
}

pub(crate) type ParseResult<T> = Result<T, SyntaxError>;

/// Parses a file. As in the engines, only comments may contain invalid UTF-8.
pub fn parse(bytes: &[u8]) -> ParseResult<Body> {
    refuse_utf16(bytes)?;
    let mut parser = Parser::new(bytes, 1);
    parser.take("\u{feff}");

    let body = parser.parse_body()?;
    if parser.rest.is_empty() { Ok(body) } else { parser.fail("a name") }
}

/// The parsers would refuse UTF-16 too, but without the cause, which an editor does not show.
pub(crate) fn refuse_utf16(bytes: &[u8]) -> ParseResult<()> {
    match bytes {
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] => {
            Err(SyntaxError { line: 1, expected: "UTF-8, but the file is saved as UTF-16" })
        }
        _ => Ok(()),
    }
}

/// Parses a template file, or a JSON string that starts at `line`.
pub fn parse_template(bytes: &[u8], line: usize) -> ParseResult<Expression> {
    let mut parser = Parser::new(bytes, line);
    let tokens = parser.tokenize_template(TemplateEnd::File)?;
    parser.assemble_template(tokens)
}

/// Parses a JSON string that has one expression, and starts at `line`.
pub(crate) fn parse_expression(text: &str, line: usize) -> ParseResult<Expression> {
    let mut parser = Parser { newlines: Newlines::Skip, ..Parser::new(text.as_bytes(), line) };
    let expression = parser.parse_expression()?;
    if parser.lookahead().rest.is_empty() { Ok(expression) } else { parser.fail("the end of a string") }
}

/// The delimiter that ends a template.
#[derive(Clone, Copy, PartialEq)]
enum TemplateEnd<'a> {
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
    newlines: Newlines,
}

/// Whether a newline counts as whitespace. In bodies and objects it ends a value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Newlines {
    Skip,
    Keep,
}

const fn is_identifier_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_' || byte == b'-' || !byte.is_ascii()
}

/// Copying text or joining files leaves these behind. The engines refuse them outside of strings and comments.
fn is_pasted_character(character: char) -> bool {
    character.is_whitespace() || matches!(character, '\u{200b}' | '\u{feff}' | '‘' | '’' | '“' | '”' | '„')
}

/// Tokens.
impl<'a> Parser<'a> {
    const fn new(rest: &'a [u8], line: usize) -> Self {
        Self { rest, offset: 0, line, depth: 0, newlines: Newlines::Keep }
    }

    const fn fail<T>(&self, expected: &'static str) -> ParseResult<T> {
        Err(SyntaxError { line: self.line, expected })
    }

    fn advance(&mut self, count: usize) -> &'a [u8] {
        let (taken, rest) = self.rest.split_at(count.min(self.rest.len()));
        self.line += taken.iter().filter(|byte| **byte == b'\n').count();
        self.offset += taken.len();
        self.rest = rest;
        taken
    }

    fn advance_while(&mut self, predicate: impl Fn(u8) -> bool) -> &'a [u8] {
        self.advance(self.rest.iter().position(|byte| !predicate(*byte)).unwrap_or(usize::MAX))
    }

    fn decode_utf8(&self, bytes: &'a [u8]) -> ParseResult<&'a str> {
        std::str::from_utf8(bytes).or_else(|_| self.fail("UTF-8: save the file in this encoding"))
    }

    /// Consumes `token` if it starts at the current byte.
    fn take(&mut self, token: &str) -> bool {
        if !self.rest.starts_with(token.as_bytes()) {
            return false;
        }
        self.advance(token.len());
        true
    }

    /// Skips whitespace and comments.
    fn skip_trivia(&mut self, newlines: Newlines) {
        loop {
            match self.rest {
                [b' ' | b'\t' | b'\r', ..] => self.advance_while(|byte| matches!(byte, b' ' | b'\t' | b'\r')),
                [b'\n', ..] if newlines == Newlines::Skip => self.advance(1),
                [b'#', ..] | [b'/', b'/', ..] => self.advance_while(|byte| byte != b'\n'),
                [b'/', b'*', rest @ ..] => match rest.windows(2).position(|two| two == b"*/") {
                    Some(length) => self.advance(length + 4),
                    None => return,
                },
                _ => return,
            };
        }
    }

    /// Returns a copy of the parser, positioned at the next token.
    fn lookahead(mut self) -> Self {
        self.skip_trivia(self.newlines);
        self
    }

    /// Consumes the next token if it is this punctuation or keyword.
    fn eat(&mut self, token: &str) -> bool {
        let mut next = self.lookahead();
        let is_word = token.starts_with(char::is_alphabetic);
        let found = next.take(token) && !(is_word && next.rest.first().is_some_and(|byte| is_identifier_byte(*byte)));
        if found {
            *self = next;
        }
        found
    }

    /// Consumes the token between the backticks of `quoted`, or fails.
    fn require(&mut self, quoted: &'static str) -> ParseResult<()> {
        if self.eat(quoted.trim_matches('`')) { Ok(()) } else { self.lookahead().fail(quoted) }
    }

    fn parse_identifier(&mut self) -> ParseResult<String> {
        *self = self.lookahead();
        let name = match self.advance_while(is_identifier_byte) {
            [] | [b'0'..=b'9' | b'-', ..] => return self.fail("a name"),
            name => self.decode_utf8(name)?,
        };
        if name.contains(is_pasted_character) {
            return self.fail("a name without invisible characters or typographic quotes");
        }
        Ok(name.to_owned())
    }

    fn parse_number(&mut self) -> ParseResult<String> {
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
        Ok(self.decode_utf8(digits)?.to_owned())
    }

    fn require_item_end(&self) -> ParseResult<()> {
        if matches!(self.lookahead().rest, [] | [b'\n' | b'}', ..]) { Ok(()) } else { self.fail("the end of the line") }
    }

    /// Runs `read` one nesting level deeper.
    fn descend<T>(&mut self, newlines: Newlines, read: impl FnOnce(&mut Self) -> ParseResult<T>) -> ParseResult<T> {
        if self.depth >= MAX_NESTING_LEVELS {
            return self.fail("at most 128 levels of nesting");
        }

        let outer = *self;
        self.depth += 1;
        self.newlines = newlines;

        let result = read(self);
        self.depth = outer.depth;
        self.newlines = outer.newlines;
        result
    }
}

/// Bodies and expressions.
impl Parser<'_> {
    fn parse_body(&mut self) -> ParseResult<Body> {
        let mut body = Body::default();
        let mut keys = BTreeSet::new();
        loop {
            self.skip_trivia(Newlines::Skip);
            if matches!(self.rest, [] | [b'}', ..]) {
                return Ok(body);
            }

            let line = self.line;
            let start = self.offset;
            let name = self.parse_identifier()?;
            if self.eat("=") {
                if !keys.insert(name.clone()) {
                    return self.fail("each argument only once");
                }
                let value_start = self.lookahead().offset;
                let value = self.parse_expression()?;
                body.attributes.push(Attribute {
                    key: name,
                    value,
                    line,
                    end_line: self.line,
                    span: value_start..self.offset,
                });
            } else {
                let labels = self.parse_labels()?;
                let inner = self.descend(Newlines::Keep, Self::parse_body)?;
                self.require("`}`")?;
                body.blocks.push(Block { kind: name, labels, body: inner, line, span: start..self.offset });
            }

            self.require_item_end()?;
        }
    }

    fn parse_labels(&mut self) -> ParseResult<Vec<String>> {
        let mut labels = Vec::new();
        while !self.eat("{") {
            let label = if self.eat("\"") {
                self.parse_quoted()?.as_str().map(str::to_owned)
            } else {
                self.parse_identifier().ok()
            };
            let Some(label) = label else { return self.fail("`=`, a label or `{`") };
            labels.push(label);
        }
        Ok(labels)
    }

    fn parse_expression(&mut self) -> ParseResult<Expression> {
        let first = self.parse_operand()?;
        let mut rest = Vec::new();
        loop {
            let mut next = self.lookahead();
            let Some(operator) = OPERATORS.into_iter().find(|operator| next.take(operator)) else { break };
            *self = next;
            rest.push((operator, self.parse_operand()?));
        }

        let condition = group_by_precedence(first, rest);
        if !self.eat("?") {
            return Ok(condition);
        }

        self.descend(self.newlines, |parser| {
            let then = parser.parse_expression()?;
            parser.require("`:`")?;
            let otherwise = parser.parse_expression()?;
            Ok(Expression::Conditional(Box::new([condition, then, otherwise])))
        })
    }

    fn parse_operand(&mut self) -> ParseResult<Expression> {
        *self = self.lookahead();
        if self.take("!") {
            let operand = self.descend(self.newlines, Self::parse_operand)?;
            return Ok(Expression::Operation(Operator::Not, vec![operand]));
        }
        if self.take("-") {
            return Ok(match self.descend(self.newlines, Self::parse_operand)? {
                Expression::Number(digits) if !digits.starts_with('-') => Expression::Number(format!("-{digits}")),
                operand => Expression::Operation(Operator::Other, vec![operand]),
            });
        }

        let offset = self.offset;
        let term = self.parse_term()?;
        let keys = self.parse_traversal_keys()?;
        Ok(if keys.is_empty() { term } else { Expression::Traversal(Box::new(term), keys, offset) })
    }

    /// Parses the steps of a traversal, such as `.name` and `[0]`. A splat is `None`.
    fn parse_traversal_keys(&mut self) -> ParseResult<Vec<Option<Expression>>> {
        let mut keys = Vec::new();
        while !self.lookahead().rest.starts_with(b"...") {
            if self.eat("[") {
                keys.push(self.descend(Newlines::Skip, Self::parse_bracket_key)?);
            } else if self.eat(".") {
                keys.push(self.parse_dot_key()?);
            } else {
                break;
            }
        }
        Ok(keys)
    }

    fn parse_bracket_key(&mut self) -> ParseResult<Option<Expression>> {
        let key = if self.eat("*") { None } else { Some(self.parse_expression()?) };
        self.require("`]`")?;
        Ok(key)
    }

    fn parse_dot_key(&mut self) -> ParseResult<Option<Expression>> {
        if self.eat("*") {
            return Ok(None);
        }

        *self = self.lookahead();
        if self.rest.first().is_some_and(u8::is_ascii_digit) {
            return Ok(Some(Expression::Number(self.parse_number()?)));
        }
        Ok(Some(Expression::String(self.parse_identifier()?)))
    }

    fn parse_parenthesized(&mut self) -> ParseResult<Expression> {
        let inner = self.parse_expression()?;
        self.require("`)`")?;
        Ok(inner)
    }

    fn parse_term(&mut self) -> ParseResult<Expression> {
        if self.take("\"") {
            self.parse_quoted()
        } else if self.take("<<") {
            self.parse_heredoc()
        } else if self.take("(") {
            self.descend(Newlines::Skip, Self::parse_parenthesized)
        } else if self.take("[") {
            self.descend(Newlines::Skip, Self::parse_array)
        } else if self.take("{") {
            self.descend(Newlines::Skip, Self::parse_object)
        } else {
            match self.rest.first() {
                Some(b'0'..=b'9') => self.parse_number().map(Expression::Number),
                Some(byte) if is_identifier_byte(*byte) => self.parse_variable_or_call(),
                _ => self.fail("a value"),
            }
        }
    }

    fn parse_variable_or_call(&mut self) -> ParseResult<Expression> {
        let line = self.line;
        let start = self.offset;
        let mut name = self.parse_identifier()?;
        while self.eat("::") {
            name = if name == "core" { self.parse_identifier()? } else { name + "::" + &self.parse_identifier()? };
        }

        if self.eat("(") {
            let (arguments, expands) = self.descend(Newlines::Skip, |parser| parser.parse_items("`)`"))?;
            return Ok(Expression::Call(Box::new(FunctionCall {
                name,
                arguments,
                expands,
                line,
                span: start..self.offset,
            })));
        }

        Ok(match name.as_str() {
            "null" => Expression::Null,
            "true" | "false" => Expression::Bool(name == "true"),
            _ => Expression::Variable(name),
        })
    }

    /// Parses comma-separated expressions, and reports whether `...` follows them.
    fn parse_items(&mut self, end: &'static str) -> ParseResult<(Vec<Expression>, bool)> {
        let mut items = Vec::new();
        while self.require(end).is_err() {
            items.push(self.parse_expression()?);
            if !self.eat(",") {
                let expands = self.eat("...");
                self.require(end)?;
                return Ok((items, expands));
            }
        }
        Ok((items, false))
    }

    fn parse_array(&mut self) -> ParseResult<Expression> {
        if self.eat("for") { self.parse_for("`]`") } else { Ok(Expression::Array(self.parse_items("`]`")?.0)) }
    }

    fn parse_object(&mut self) -> ParseResult<Expression> {
        if self.eat("for") {
            return self.parse_for("`}`");
        }

        self.newlines = Newlines::Keep;
        let mut fields = Vec::new();
        loop {
            self.skip_trivia(Newlines::Skip);
            if self.take("}") {
                return Ok(Expression::Object(fields));
            }

            let is_in_parentheses = self.rest.starts_with(b"(");
            let key = match self.parse_expression()? {
                Expression::Variable(name) if !is_in_parentheses => Expression::String(name),
                Expression::Null if !is_in_parentheses => Expression::String("null".to_owned()),
                Expression::Bool(flag) => Expression::String(flag.to_string()),
                key => key,
            };
            if !self.eat(":") {
                self.require("`=`")?;
            }

            fields.push((key, self.parse_expression()?));
            if !self.eat(",") {
                self.require_item_end()?;
            }
        }
    }

    /// Parses the variables and the collection after `for`.
    fn parse_for_header(&mut self) -> ParseResult<Box<ForExpression>> {
        let mut key_name = None;
        let mut value_name = self.parse_identifier()?;
        if self.eat(",") {
            key_name = Some(value_name);
            value_name = self.parse_identifier()?;
        }

        self.require("`in`")?;
        let collection = self.parse_expression()?;
        let value = Expression::Null;
        Ok(Box::new(ForExpression {
            key_name,
            value_name,
            collection,
            key: None,
            value,
            groups: false,
            condition: None,
        }))
    }

    fn parse_for(&mut self, end: &'static str) -> ParseResult<Expression> {
        let mut for_expr = self.parse_for_header()?;
        self.require("`:`")?;

        for_expr.value = self.parse_expression()?;
        if self.eat("=>") {
            for_expr.key = Some(for_expr.value);
            for_expr.value = self.parse_expression()?;
        }

        for_expr.groups = self.eat("...");
        if self.eat("if") {
            for_expr.condition = Some(self.parse_expression()?);
        }

        self.require(end)?;
        Ok(Expression::For(for_expr))
    }
}

/// Groups a chain of operators by their precedence.
fn group_by_precedence(first: Expression, rest: Vec<(&str, Expression)>) -> Expression {
    if rest.is_empty() {
        return first;
    }

    let (lowest, operator) = lowest_precedence_operator(&rest);
    let mut groups = vec![(first, Vec::new())];
    for (symbol, operand) in rest {
        match groups.last_mut() {
            Some((_, stronger)) if symbol != lowest && operator != Operator::Other => stronger.push((symbol, operand)),
            _ => groups.push((operand, Vec::new())),
        }
    }

    Expression::Operation(operator, groups.into_iter().map(|(first, rest)| group_by_precedence(first, rest)).collect())
}

/// Finds the operator of a chain that binds last, with its symbol. A chain that is not evaluated has `Other`.
fn lowest_precedence_operator(chain: &[(&str, Expression)]) -> (&'static str, Operator) {
    let count = |symbol: &str| chain.iter().filter(|(operator, _)| *operator == symbol).count();
    if count("||") > 0 {
        ("||", Operator::Or)
    } else if count("&&") > 0 {
        ("&&", Operator::And)
    } else if count("==") == 1 && count("!=") == 0 {
        ("==", Operator::Equal)
    } else if count("!=") == 1 && count("==") == 0 {
        ("!=", Operator::NotEqual)
    } else if let Some(symbol) =
        ["<", "<=", ">", ">="].into_iter().find(|symbol| chain.len() == 1 && count(symbol) == 1)
    {
        let ordering = if symbol.starts_with('<') { Ordering::Less } else { Ordering::Greater };
        (symbol, Operator::Compare { ordering, or_equal: symbol.ends_with('=') })
    } else {
        ("", Operator::Other)
    }
}

/// Strings and heredocs.
impl Parser<'_> {
    fn parse_quoted(&mut self) -> ParseResult<Expression> {
        let tokens = self.tokenize_template(TemplateEnd::Quote)?;
        self.assemble_template(tokens)
    }

    fn parse_heredoc(&mut self) -> ParseResult<Expression> {
        let is_indented = self.take("-");
        let marker = self.parse_identifier()?;
        if !self.take("\n") && !self.take("\r\n") {
            return self.fail("the end of the line");
        }

        let mut tokens = self.tokenize_template(TemplateEnd::Marker(&marker))?;
        if is_indented {
            dedent(&mut tokens);
        }
        self.assemble_template(tokens)
    }

    fn assemble_template(&self, tokens: Vec<TemplateToken>) -> ParseResult<Expression> {
        match assemble(&mut tokens.into_iter()) {
            Some((whole, None)) => Ok(whole),
            _ => self.fail("a matching `%{ endif }` or `%{ endfor }` for each `%{ if }` and `%{ for }`"),
        }
    }

    fn tokenize_template(&mut self, end: TemplateEnd<'_>) -> ParseResult<Vec<TemplateToken>> {
        let outer_depth = self.depth;
        let mut tokens = Vec::new();
        let mut begins_line = true;
        // `~}` strips the spaces that follow.
        let mut strips_next = false;

        while !self.take_template_end(end, begins_line)? {
            let is_value = self.take("${");
            if !is_value && !self.take("%{") {
                let text = self.parse_literal(end == TemplateEnd::Quote)?;
                begins_line = text.ends_with('\n');
                tokens.push(TemplateToken::Text(if strips_next { text.trim_start().to_owned() } else { text }));
                strips_next = false;
                continue;
            }

            let strips_previous = self.take("~");
            if strips_previous && let Some(TemplateToken::Text(before)) = tokens.last_mut() {
                before.truncate(before.trim_end().len());
            }

            let token = self.descend(Newlines::Skip, |parser| {
                let token = if is_value {
                    TemplateToken::Value(parser.parse_expression()?)
                } else {
                    parser.parse_directive()?
                };
                strips_next = parser.eat("~");
                parser.require("`}`")?;
                Ok(token)
            })?;

            match token {
                TemplateToken::If(_) | TemplateToken::For(_) => self.depth += 1,
                TemplateToken::EndIf | TemplateToken::EndFor if self.depth > outer_depth => self.depth -= 1,
                _ => {}
            }
            tokens.push(token);
            begins_line = false;
        }

        Ok(tokens)
    }

    fn take_template_end(&mut self, end: TemplateEnd<'_>, begins_line: bool) -> ParseResult<bool> {
        match end {
            TemplateEnd::File => Ok(self.rest.is_empty()),
            _ if self.rest.is_empty() => self.fail("the end of a string"),
            TemplateEnd::Quote => Ok(self.take("\"")),
            TemplateEnd::Marker(marker) => {
                let mut next = *self;
                let is_end = begins_line
                    && self
                        .decode_utf8(next.advance_while(|byte| byte != b'\n'))
                        .is_ok_and(|line| line.trim() == marker);
                if is_end {
                    *self = next;
                }
                Ok(is_end)
            }
        }
    }

    fn parse_directive(&mut self) -> ParseResult<TemplateToken> {
        match self.parse_identifier()?.as_str() {
            "if" => self.parse_expression().map(TemplateToken::If),
            "for" => self.parse_for_header().map(TemplateToken::For),
            "else" => Ok(TemplateToken::Else),
            "endif" => Ok(TemplateToken::EndIf),
            "endfor" => Ok(TemplateToken::EndFor),
            _ => self.fail("`if` or `for`"),
        }
    }

    /// Parses literal text up to the next `${` or `%{`, or to the end of the string or line.
    fn parse_literal(&mut self, is_quoted: bool) -> ParseResult<String> {
        let mut text = String::new();
        loop {
            let plain = self.advance_while(|byte| !matches!(byte, b'$' | b'%' | b'"' | b'\\' | b'\n'));
            text.push_str(self.decode_utf8(plain)?);

            match self.rest {
                [] | [b'$' | b'%', b'{', ..] => return Ok(text),
                [b'"', ..] if is_quoted => return Ok(text),
                [b'\n', ..] if is_quoted => return self.fail("the end of a string"),
                [b'\\', ..] if is_quoted => text.push(self.parse_escape()?),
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

    fn parse_escape(&mut self) -> ParseResult<char> {
        let digits = match self.advance(2) {
            br"\n" => return Ok('\n'),
            br"\r" => return Ok('\r'),
            br"\t" => return Ok('\t'),
            [_, byte @ (b'"' | b'\\')] => return Ok(char::from(*byte)),
            br"\u" => self.advance(4),
            br"\U" => self.advance(8),
            _ => &[],
        };

        let character = u32::from_str_radix(self.decode_utf8(digits)?, 16).ok().and_then(char::from_u32);
        character.map_or_else(|| self.fail("a valid escape sequence after `\\`"), Ok)
    }
}
