//! Reads the XML of AWS's responses.

use roxmltree::{Document, Node};
use serde_json::{Map, Value};

/// Returns the text of each element with this name, or `None` if one has no plain text.
pub(crate) fn texts(xml: &str, name: &str) -> Option<Vec<String>> {
    let document = Document::parse(xml.trim_start()).ok()?;
    let elements = document.descendants().filter(|node| node.has_tag_name(name));
    elements.map(|element| plain_text(element).map(str::to_owned)).collect()
}

pub(crate) fn text(xml: &str, name: &str) -> Option<String> {
    texts(xml, name)?.into_iter().next()
}

/// Returns the content of a response as objects, in which each name has a list. `None` if it is not from AWS.
pub(crate) fn to_json(xml: &str) -> Option<Value> {
    fn convert(element: Node<'_, '_>) -> Value {
        if let Some(text) = plain_text(element) {
            return text.into();
        }
        let mut fields = Map::new();
        for child in element.children().filter(Node::is_element) {
            if let Value::Array(items) = fields.entry(child.tag_name().name()).or_insert(Value::Array(Vec::new())) {
                items.push(convert(child));
            }
        }
        fields.into()
    }

    let document = Document::parse(xml.trim_start()).ok()?;
    let root = document.root_element();
    root.tag_name().namespace()?.contains(".amazonaws.com/").then(|| convert(root))
}

fn plain_text<'d>(element: Node<'d, '_>) -> Option<&'d str> {
    element.first_element_child().is_none().then(|| element.text().unwrap_or_default().trim())
}
