//! Whatever comes as a configuration: the evaluator of predictions ends, and shows the same for two values of a secret.
#![no_main]

use libfuzzer_sys::fuzz_target;
use plangate_hcl::exact::{Budget, ExactContext, ExactScope, ExactValue, hole};
use plangate_hcl::{Body, parse};

/// Each attribute of the file is a local value. Any variable is the secret, and any other reference a hole.
struct Context<'c> {
    budget: Budget,
    locals: &'c Body,
    secret: &'c str,
}

impl ExactContext for Context<'_> {
    fn budget(&self) -> &Budget {
        &self.budget
    }

    fn resolve(&self, name: &str, keys: &[&str]) -> (ExactValue, usize) {
        let value = match (name, keys.first().and_then(|key| self.locals.value(key))) {
            ("local", Some(expression)) => ExactScope::new(self).evaluate(expression),
            ("var", _) => ExactValue::from_text(self.secret).secret_if(true),
            _ => ExactValue::with_holes(hole(0).into_iter().collect(), false),
        };
        // No `try` catches the error of another block.
        (if matches!(value, ExactValue::Failed) { ExactValue::Unknown } else { value }, keys.len().min(1))
    }
}

fuzz_target!(|bytes: &[u8]| {
    let Ok(locals) = parse(bytes) else { return };
    for attribute in locals.attributes.iter().take(20) {
        let shown = ["a", "true", "1", ""].into_iter().filter_map(|secret| {
            let context = Context { budget: Budget::default(), locals: &locals, secret };
            context.budget.steps.set(20_000);
            let scope = ExactScope::new(&context);
            let value = scope.evaluate(&attribute.value);
            let value = locals.value("type").map_or(value.clone(), |constraint| scope.convert(&value, constraint));
            value.to_json().and(value.masked().to_json()).map(|(json, _)| json)
        });
        let shown = Vec::from_iter(shown);
        assert!(shown.windows(2).all(|pair| pair[0] == pair[1]), "{shown:?}");
    }
});
