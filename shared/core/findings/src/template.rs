//! Fills in the templates of sentences.
//!
//! | in a template | means |
//! |---|---|
//! | `{name}` | a value. No mark counts inside it. |
//! | `gains\|gain` | a word for one object, and for several. Without such a word, several objects are "each of 2 roles". |
//! | `<the bucket>` | what the resource belongs to |
//! | `~` | the sentence is true up to here, so a headline can end here |

use std::fmt::Display;

use crate::text::{Part, Text};

/// Makes a [`Text`] from a template and its values: `text!("{role} gains|gain {actions}", role, actions = list)`.
#[macro_export]
macro_rules! text {
    ($template:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        $($(let $name = &$value;)?)*
        // The compiler compares the template with the values. With `concat!`, it cannot capture a variable.
        if false {
            let _ = format_args!(concat!($template) $(, $name = $name)*);
        }
        $crate::Text::from_template($template, &[$((stringify!($name), &$name)),*])
    }};
}

/// A value of a template.
pub trait ToText: Display {
    fn append_to(&self, text: &mut Text) {
        text.push(Part::Words(self.to_string().into()));
    }
}

impl ToText for str {}
impl ToText for String {}
impl ToText for u16 {}
impl ToText for u32 {}
impl ToText for u64 {}
impl ToText for usize {}

impl ToText for Text {
    fn append_to(&self, text: &mut Text) {
        text.append(self);
    }
}

impl ToText for Part {
    fn append_to(&self, text: &mut Text) {
        text.push(self.clone());
    }
}

impl<T: ToText + ?Sized> ToText for &T {
    fn append_to(&self, text: &mut Text) {
        (**self).append_to(text);
    }
}

impl Text {
    /// Fills in a template of the code or the catalog.
    pub fn from_template(template: &'static str, values: &[(&str, &dyn ToText)]) -> Self {
        let mut text = Self::default();
        let mut rest = template;
        let mut can_be_plural = true;

        while let Some(position) = rest.find(['{', '|', '<', '~']) {
            let (mut words, marked) = rest.split_at(position);
            let (mark, after) = marked.split_at(1);
            let mut singular = "";
            if mark == "|" {
                (words, singular) = words.split_at(words.rfind(' ').map_or(0, |space| space + 1));
            }
            text.push(Part::Words(words.into()));

            let inside;
            match mark {
                "{" => {
                    (inside, rest) = after.split_once('}').unwrap_or((after, ""));
                    if let Some((_, value)) = values.iter().find(|(name, _)| *name == inside) {
                        value.append_to(&mut text);
                    }
                    // The verb agrees with a value at the start, and only the finding's own objects can be several.
                    if marked.len() == template.len() {
                        can_be_plural = text.can_be_subject();
                    }
                }
                "<" => {
                    (inside, rest) = after.split_once('>').unwrap_or((after, ""));
                    text.push(Part::Owner(inside.split_once(' ').map_or(inside, |(_article, noun)| noun).into()));
                }
                "|" => {
                    (inside, rest) = after.split_at(after.find(|c: char| !c.is_alphabetic()).unwrap_or(after.len()));
                    let forms = Part::Forms(singular.into(), inside.into());
                    text.push(if can_be_plural { forms } else { Part::Words(singular.into()) });
                }
                _ => {
                    rest = after;
                    text.push(Part::Break);
                }
            }
        }
        text.push(Part::Words(rest.into()));
        text
    }

    fn can_be_subject(&self) -> bool {
        matches!(self.parts(), [Part::Subject | Part::Object(_)] | [Part::Holders, Part::Subject])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_mark_counts_in_a_value() {
        let marks = "{name} a|b <the c> ~ `d`";
        let text = text!("{name}{words}", name = Text::name(marks), words = marks);
        assert_eq!(text.parts(), [Part::Name(marks.replace('`', "'")), Part::Words(marks.into())]);
    }

    #[test]
    fn a_verb_has_a_plural_only_after_the_objects_of_the_finding() {
        let has_plural = |who: Text| text!("{who} loses|lose it", who).has(&|part| matches!(part, Part::Forms(..)));
        assert!(has_plural(Part::Subject.into()));
        assert!(!has_plural(text!("every account with {policy}", policy = Part::Subject)));
        assert!(!has_plural(Text::name("web")));
    }
}
