//! Makes an expression of the pieces of a string, a heredoc or a template file.

use crate::syntax::{Expression, ForExpression, FunctionCall};

pub(super) enum TemplateToken {
    /// At most one line.
    Text(String),
    Value(Expression),
    If(Expression),
    Else,
    EndIf,
    /// A loop that still lacks its value.
    For(Box<ForExpression>),
    EndFor,
}

/// Removes the indent that all lines of a `<<-` heredoc share. Blank lines do not count.
pub(super) fn dedent(pieces: &mut [TemplateToken]) {
    let (mut indent, mut lines, mut begins_line) = (usize::MAX, Vec::new(), true);
    for piece in pieces {
        let is_first =
            std::mem::replace(&mut begins_line, matches!(piece, TemplateToken::Text(text) if text.ends_with('\n')));
        match piece {
            _ if !is_first => {}
            TemplateToken::Text(text) if begins_line && text.trim().is_empty() => {}
            TemplateToken::Text(text) => {
                indent = indent.min(text.chars().take_while(|letter| letter.is_whitespace()).count());
                lines.push(text);
            }
            _ => indent = 0,
        }
    }
    for line in lines {
        *line = line.chars().skip(indent).collect();
    }
}

/// The expression up to the end, or up to the piece that ends a directive. `None` if the directives do not match.
pub(super) fn assemble(
    pieces: &mut impl Iterator<Item = TemplateToken>,
) -> Option<(Expression, Option<TemplateToken>)> {
    let mut parts = Vec::new();
    let end = loop {
        match pieces.next() {
            Some(TemplateToken::Text(text) | TemplateToken::Value(Expression::String(text))) => {
                match parts.last_mut() {
                    Some(Expression::String(before)) => before.push_str(&text),
                    _ => parts.push(Expression::String(text)),
                }
            }
            Some(TemplateToken::Value(value)) => parts.push(value),
            Some(TemplateToken::If(condition)) => {
                let (then, end) = assemble(pieces)?;
                let rest = match end {
                    Some(TemplateToken::Else) => assemble(pieces)?,
                    end => (Expression::String(String::new()), end),
                };
                let (otherwise, Some(TemplateToken::EndIf)) = rest else { return None };
                parts.push(Expression::Conditional(Box::new([condition, force_string(then), force_string(otherwise)])));
            }
            Some(TemplateToken::For(mut each)) => {
                let (value, Some(TemplateToken::EndFor)) = assemble(pieces)? else { return None };
                each.value = value;
                let arguments = vec![Expression::String(String::new()), Expression::For(each)];
                let join = FunctionCall { name: "join".to_owned(), arguments, expands: false, line: 0, span: 0..0 };
                parts.push(Expression::Call(Box::new(join)));
            }
            end => break end,
        }
    };
    let whole = match parts.as_slice() {
        [] => Expression::String(String::new()),
        [Expression::String(_)] => parts.pop()?,
        _ => Expression::Template(parts),
    };
    Some((whole, end))
}

/// `"${1}"` is a number, but the result of a directive is always a text.
fn force_string(mut branch: Expression) -> Expression {
    if let Expression::Template(parts) = &mut branch {
        parts.push(Expression::String(String::new()));
    }
    branch
}
