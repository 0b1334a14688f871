//! The syntax tree of a file. It keeps what decides a value, and nothing of the layout.

use std::ops::Range;

/// The content of a file or a block.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Body {
    pub attributes: Vec<Attribute>,
    pub blocks: Vec<Block>,
}

/// Shows no content: it may be a secret.
impl std::fmt::Debug for Body {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Body").finish_non_exhaustive()
    }
}

#[derive(Clone, PartialEq, Eq)]
pub struct Attribute {
    pub key: String,
    pub value: Expression,
    pub line: usize,
    /// The line in which the value ends.
    pub end_line: usize,
    /// The bytes of the value in its file.
    pub span: Range<usize>,
}

#[derive(Clone, PartialEq, Eq)]
pub struct Block {
    pub kind: String,
    pub labels: Vec<String>,
    pub body: Body,
    pub line: usize,
    /// Its bytes in its file.
    pub span: Range<usize>,
}

/// Chains of operators and of keys are flat, so only nesting makes a tree deep.
#[derive(Clone, PartialEq, Eq)]
pub enum Expression {
    Null,
    Bool(bool),
    /// As it is written.
    Number(String),
    String(String),
    /// Its parts. A directive is a conditional, or a `join` of a loop.
    Template(Vec<Expression>),
    Array(Vec<Expression>),
    Object(Vec<(Expression, Expression)>),
    Variable(String),
    /// A value, the keys behind it, and the byte at which it begins. `None` is a splat.
    Traversal(Box<Expression>, Vec<Option<Expression>>, usize),
    Call(Box<FunctionCall>),
    /// The condition and both results.
    Conditional(Box<[Expression; 3]>),
    Operation(Operator, Vec<Expression>),
    For(Box<ForExpression>),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Operator {
    Or,
    And,
    Not,
    Equal,
    NotEqual,
    /// Arithmetic and order, which nothing here evaluates.
    Other,
}

#[derive(Clone, PartialEq, Eq)]
pub struct FunctionCall {
    /// With its namespace, unless that is `core`.
    pub name: String,
    pub arguments: Vec<Expression>,
    /// Whether `...` follows the last argument.
    pub expands: bool,
    pub line: usize,
    /// Its bytes in the file.
    pub span: Range<usize>,
}

#[derive(Clone, PartialEq, Eq)]
pub struct ForExpression {
    pub key_name: Option<String>,
    pub value_name: String,
    pub collection: Expression,
    /// Present if the result is an object.
    pub key: Option<Expression>,
    pub value: Expression,
    /// Whether `...` follows the value.
    pub groups: bool,
    pub condition: Option<Expression>,
}

impl Body {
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

    /// A field of an object. Of a repeated key, the last one counts.
    pub fn field(&self, name: &str) -> Option<&Self> {
        let Self::Object(fields) = self else { return None };
        fields.iter().rfind(|(key, _)| key.as_str() == Some(name)).map(|(_, value)| value)
    }

    /// The first two names of a reference such as `var.size`.
    pub fn reference(&self) -> Option<(&str, &str)> {
        let Self::Traversal(start, keys, _) = self else { return None };
        let Self::Variable(name) = &**start else { return None };
        Some((name, keys.first()?.as_ref()?.as_str()?))
    }

    /// A keyword or an address, with or without quotes. Empty for anything else.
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

    /// The expressions directly in this one.
    pub fn parts(&self) -> Vec<&Self> {
        match self {
            Self::Null | Self::Bool(_) | Self::Number(_) | Self::String(_) | Self::Variable(_) => Vec::new(),
            Self::Template(parts) | Self::Array(parts) | Self::Operation(_, parts) => parts.iter().collect(),
            Self::Object(fields) => fields.iter().flat_map(|(key, value)| [key, value]).collect(),
            Self::Traversal(start, keys, _) => [&**start].into_iter().chain(keys.iter().flatten()).collect(),
            Self::Call(call) => call.arguments.iter().collect(),
            Self::Conditional(parts) => parts.iter().collect(),
            Self::For(each) => {
                [&each.collection, &each.value].into_iter().chain(&each.key).chain(&each.condition).collect()
            }
        }
    }

    /// Visits this expression and all in it.
    pub fn visit<'e>(&'e self, visit: &mut dyn FnMut(&'e Self)) {
        visit(self);
        self.parts().into_iter().for_each(|part| part.visit(visit));
    }
}
