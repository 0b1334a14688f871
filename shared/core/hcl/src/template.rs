//! Builds an expression from the tokens of a string, heredoc or template file.

use crate::syntax::{Expression, ForExpression, FunctionCall};

pub(super) enum TemplateToken {
    /// Literal text of at most one line.
    Text(String),
    Value(Expression),
    If(Expression),
    Else,
    EndIf,
    /// The header of a loop, without its body.
    For(Box<ForExpression>),
    EndFor,
}

/// Removes the indent that all lines of a `<<-` heredoc share. Blank lines do not count.
pub(super) fn dedent(tokens: &mut [TemplateToken]) {
    let mut indent = usize::MAX;
    let mut lines = Vec::new();
    let mut begins_line = true;
    for token in tokens {
        let is_first =
            std::mem::replace(&mut begins_line, matches!(token, TemplateToken::Text(text) if text.ends_with('\n')));
        match token {
            _ if !is_first => {}
            TemplateToken::Text(text) if begins_line && text.trim().is_empty() => {}
            TemplateToken::Text(text) => {
                indent = indent.min(text.chars().take_while(|character| character.is_whitespace()).count());
                lines.push(text);
            }
            _ => indent = 0,
        }
    }

    for line in lines {
        *line = line.chars().skip(indent).collect();
    }
}

/// Assembles tokens up to the end of the input or of the enclosing directive, whose closing token is also returned.
/// Returns `None` if the directives are unbalanced.
pub(super) fn assemble(
    tokens: &mut impl Iterator<Item = TemplateToken>,
) -> Option<(Expression, Option<TemplateToken>)> {
    let mut parts = Vec::new();
    let end = loop {
        match tokens.next() {
            Some(TemplateToken::Text(text) | TemplateToken::Value(Expression::String(text))) => {
                match parts.last_mut() {
                    Some(Expression::String(before)) => before.push_str(&text),
                    _ => parts.push(Expression::String(text)),
                }
            }
            Some(TemplateToken::Value(value)) => parts.push(value),
            Some(TemplateToken::If(condition)) => {
                let (then, end) = assemble(tokens)?;
                let rest = match end {
                    Some(TemplateToken::Else) => assemble(tokens)?,
                    end => (Expression::String(String::new()), end),
                };
                let (otherwise, Some(TemplateToken::EndIf)) = rest else { return None };
                parts.push(Expression::Conditional(Box::new([condition, force_string(then), force_string(otherwise)])));
            }
            Some(TemplateToken::For(mut for_expr)) => {
                let (value, Some(TemplateToken::EndFor)) = assemble(tokens)? else { return None };
                for_expr.value = value;
                let arguments = vec![Expression::String(String::new()), Expression::For(for_expr)];
                let join = FunctionCall { name: "join".to_owned(), arguments, expands: false, line: 0, span: 0..0 };
                parts.push(Expression::Call(Box::new(join)));
            }
            end => break end,
        }
    };

    let expression = match parts.as_slice() {
        [] => Expression::String(String::new()),
        [Expression::String(_)] => parts.pop()?,
        _ => Expression::Template(parts),
    };
    Some((expression, end))
}

/// Makes a branch evaluate to a string. `"${1}"` is a number, but a directive always yields a string.
fn force_string(mut branch: Expression) -> Expression {
    if let Expression::Template(parts) = &mut branch {
        parts.push(Expression::String(String::new()));
    }
    branch
}
