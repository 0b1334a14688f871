//! The abstract syntax tree. It keeps neither comments nor layout.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::ops::Range;

/// The content of a file or a block.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Body {
    pub attributes: Vec<Attribute>,
    pub blocks: Vec<Block>,
}

/// Omits the content, which may contain secrets.
impl std::fmt::Debug for Body {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Body").finish_non_exhaustive()
    }
}

/// An argument: `key = value`.
#[derive(Clone, PartialEq, Eq)]
pub struct Attribute {
    pub key: String,
    pub value: Expression,
    pub line: usize,
    /// The line in which the value ends.
    pub end_line: usize,
    /// The byte range of the value in its file.
    pub span: Range<usize>,
}

/// A block: `kind "label" { body }`.
#[derive(Clone, PartialEq, Eq)]
pub struct Block {
    pub kind: String,
    pub labels: Vec<String>,
    pub body: Body,
    pub line: usize,
    /// The byte range of the block in its file.
    pub span: Range<usize>,
}

/// An expression. Chains of operators and of keys are flat, so only nesting makes the tree deep.
#[derive(Clone, PartialEq, Eq)]
pub enum Expression {
    Null,
    Bool(bool),
    /// A number, as written in the source.
    Number(String),
    String(String),
    /// The parts of a template. A directive is desugared to a conditional, or to a `join` over a loop.
    Template(Vec<Expression>),
    Array(Vec<Expression>),
    Object(Vec<(Expression, Expression)>),
    Variable(String),
    /// A value, the keys applied to it, and its byte offset. A `None` key is a splat.
    Traversal(Box<Expression>, Vec<Option<Expression>>, usize),
    Call(Box<FunctionCall>),
    /// The condition and both results.
    Conditional(Box<[Expression; 3]>),
    Operation(Operator, Vec<Expression>),
    For(Box<ForExpression>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operator {
    Or,
    And,
    Not,
    Equal,
    NotEqual,
    /// `<`, `<=`, `>` or `>=`.
    Compare {
        ordering: Ordering,
        or_equal: bool,
    },
    /// Arithmetic, which is never evaluated.
    Other,
}

impl Operator {
    /// Ids for `--accept` and stored digests contain this text, so it never changes.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Or => "Or",
            Self::And => "And",
            Self::Not => "Not",
            Self::Equal => "Equal",
            Self::NotEqual => "NotEqual",
            Self::Compare { ordering, or_equal } => match (ordering, or_equal) {
                (Ordering::Less, false) => "Compare { ordering: Less, or_equal: false }",
                (Ordering::Less, true) => "Compare { ordering: Less, or_equal: true }",
                (Ordering::Equal, false) => "Compare { ordering: Equal, or_equal: false }",
                (Ordering::Equal, true) => "Compare { ordering: Equal, or_equal: true }",
                (Ordering::Greater, false) => "Compare { ordering: Greater, or_equal: false }",
                (Ordering::Greater, true) => "Compare { ordering: Greater, or_equal: true }",
            },
            Self::Other => "Other",
        }
    }
}

#[derive(Clone, PartialEq, Eq)]
pub struct FunctionCall {
    /// The function's name, including any namespace other than `core`.
    pub name: String,
    pub arguments: Vec<Expression>,
    /// Whether `...` follows the last argument.
    pub expands: bool,
    pub line: usize,
    /// The byte range of the call in its file.
    pub span: Range<usize>,
}

/// A loop: `for key_name, value_name in collection : key => value if condition`.
#[derive(Clone, PartialEq, Eq)]
pub struct ForExpression {
    pub key_name: Option<String>,
    pub value_name: String,
    pub collection: Expression,
    /// The key expression, if the result is an object.
    pub key: Option<Expression>,
    pub value: Expression,
    /// Whether `...` follows the value.
    pub groups: bool,
    pub condition: Option<Expression>,
}

impl Body {
    /// Iterates over the lines of the attributes, and of the nested blocks that occur once. Of several, any could be meant.
    pub fn argument_lines(&self) -> impl Iterator<Item = (&str, usize)> {
        let attributes = self.attributes.iter().map(|one| (one.key.as_str(), one.line));
        let nested = self.blocks.iter().map(|one| (one.label().unwrap_or(&one.kind), one.line));
        let mut lines = BTreeMap::new();
        for (name, line) in attributes.chain(nested).filter(|(_, line)| *line > 0) {
            lines.entry(name).and_modify(|known| *known = None).or_insert(Some(line));
        }
        lines.into_iter().filter_map(|(name, line)| Some((name, line?)))
    }

    pub fn attribute(&self, key: &str) -> Option<&Attribute> {
        self.attributes.iter().rfind(|attribute| attribute.key == key)
    }

    pub fn value(&self, key: &str) -> Option<&Expression> {
        self.attribute(key).map(|attribute| &attribute.value)
    }

    pub fn blocks_of<'b>(&'b self, kind: &'b str) -> impl Iterator<Item = &'b Block> {
        self.blocks.iter().filter(move |block| block.kind == kind)
    }

    /// Visits each expression at any depth, with the line of its attribute.
    pub fn visit<'b>(&'b self, visit: &mut dyn FnMut(&'b Expression, usize)) {
        for attribute in &self.attributes {
            attribute.value.visit(&mut |expression| visit(expression, attribute.line));
        }
        self.blocks.iter().for_each(|block| block.body.visit(visit));
    }
}

impl Block {
    pub fn label(&self) -> Option<&str> {
        self.labels.first().map(String::as_str)
    }
}

impl Expression {
    pub fn as_str(&self) -> Option<&str> {
        if let Self::String(text) = self { Some(text) } else { None }
    }

    pub fn as_array(&self) -> Option<&[Self]> {
        if let Self::Array(items) = self { Some(items) } else { None }
    }

    /// Returns a field of an object literal. The last duplicate key wins.
    pub fn field(&self, name: &str) -> Option<&Self> {
        let Self::Object(fields) = self else { return None };
        fields.iter().rfind(|(key, _)| key.as_str() == Some(name)).map(|(_, value)| value)
    }

    /// Returns the first two names of a reference such as `var.size`.
    pub fn reference(&self) -> Option<(&str, &str)> {
        let Self::Traversal(start, keys, _) = self else { return None };
        let Self::Variable(name) = &**start else { return None };
        Some((name, keys.first()?.as_ref()?.as_str()?))
    }

    /// Formats a quoted or bare keyword or address. Any other expression gives an empty string.
    pub fn address(&self) -> String {
        match self {
            Self::String(text) | Self::Variable(text) => text.clone(),
            Self::Traversal(start, keys, _) => {
                keys.iter().flatten().filter_map(Self::as_str).fold(start.address(), |all, key| all + "." + key)
            }
            Self::Template(parts) => parts.iter().map(Self::address).collect(),
            _ => String::new(),
        }
    }

    /// Returns the direct subexpressions.
    pub fn parts(&self) -> Vec<&Self> {
        match self {
            Self::Null | Self::Bool(_) | Self::Number(_) | Self::String(_) | Self::Variable(_) => Vec::new(),
            Self::Template(parts) | Self::Array(parts) | Self::Operation(_, parts) => parts.iter().collect(),
            Self::Object(fields) => fields.iter().flat_map(|(key, value)| [key, value]).collect(),
            Self::Traversal(start, keys, _) => [&**start].into_iter().chain(keys.iter().flatten()).collect(),
            Self::Call(call) => call.arguments.iter().collect(),
            Self::Conditional(parts) => parts.iter().collect(),
            Self::For(for_expr) => [&for_expr.collection, &for_expr.value]
                .into_iter()
                .chain(&for_expr.key)
                .chain(&for_expr.condition)
                .collect(),
        }
    }

    /// Visits this expression and all subexpressions in pre-order.
    pub fn visit<'e>(&'e self, visit: &mut dyn FnMut(&'e Self)) {
        visit(self);
        self.parts().into_iter().for_each(|part| part.visit(visit));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_codes_of_operators_are_those_in_released_ids() {
        let compare = |ordering, or_equal| Operator::Compare { ordering, or_equal };
        let simple = [Operator::Or, Operator::And, Operator::Not, Operator::Equal, Operator::NotEqual, Operator::Other];
        assert_eq!(simple.map(Operator::code), ["Or", "And", "Not", "Equal", "NotEqual", "Other"]);
        for (ordering, name) in [(Ordering::Less, "Less"), (Ordering::Greater, "Greater")] {
            for or_equal in [false, true] {
                assert_eq!(
                    compare(ordering, or_equal).code(),
                    format!("Compare {{ ordering: {name}, or_equal: {or_equal} }}")
                );
            }
        }
    }
}
