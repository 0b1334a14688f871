//! Writes HTML. Markup is a part of the program, and every other text is escaped.

/// A page that is being written.
pub(crate) struct Html(String);

impl Html {
    pub(crate) const fn new() -> Self {
        Self(String::new())
    }

    pub(crate) fn finish(self) -> String {
        self.0
    }

    /// Adds markup.
    pub(crate) fn raw(&mut self, markup: &'static str) -> &mut Self {
        self.0.push_str(markup);
        self
    }

    /// Adds text between elements. Quotes have no meaning there.
    pub(crate) fn text(&mut self, text: &str) -> &mut Self {
        self.escaped(text, "&<>")
    }

    /// Adds a sentence, and sets the names between its backticks as code.
    pub(crate) fn prose(&mut self, text: &str) -> &mut Self {
        for (index, piece) in text.split('`').enumerate() {
            if index % 2 == 0 {
                self.text(piece);
            } else {
                self.raw("<code>").text(piece).raw("</code>");
            }
        }
        self
    }

    /// Adds an attribute to the element that has just been opened.
    pub(crate) fn attribute(&mut self, name: &'static str, value: &str) -> &mut Self {
        self.raw(" ").raw(name).raw("=\"").escaped(value, "&<>\"'").raw("\"")
    }

    fn escaped(&mut self, text: &str, special: &str) -> &mut Self {
        let mut rest = text;
        while let Some((plain, from)) = rest.find(|c| special.contains(c)).and_then(|at| rest.split_at_checked(at)) {
            self.0.push_str(plain);
            let mut characters = from.chars();
            self.0.push_str(match characters.next() {
                Some('&') => "&amp;",
                Some('<') => "&lt;",
                Some('>') => "&gt;",
                Some('"') => "&quot;",
                _ => "&#39;",
            });
            rest = characters.as_str();
        }
        self.0.push_str(rest);
        self
    }
}
