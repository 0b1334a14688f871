//! Which parts of its operands an expression needs for the part of its result at a path.

use std::collections::HashMap;

use plangate_hcl::{Expression, ForExpression, FunctionCall, Operator};
use plangate_plan::document::{Input, InputStep};

use super::{Binding, BoundNames, Scope, Tracer, without_splats};

/// The functions whose result is one of their arguments, or has the fields of those.
const SELECTING_FUNCTIONS: [&str; 6] = ["coalesce", "merge", "nonsensitive", "sensitive", "tomap", "try"];
/// The functions whose result has the elements of their arguments, at other positions.
const LISTING_FUNCTIONS: [&str; 5] = ["coalescelist", "concat", "tolist", "toset", "values"];

impl<'c> Tracer<'c, '_> {
    /// Adds to `found` the nodes that the part of `expression` at `path` is made of.
    pub(super) fn walk(
        &mut self,
        scope: Scope,
        expression: &'c Expression,
        path: &[InputStep],
        found: &mut Vec<usize>,
    ) {
        match expression {
            Expression::String(text) if self.callers.are_named_in(text) => found.push(self.add(Input::CallerName)),
            Expression::Null | Expression::Bool(_) | Expression::Number(_) | Expression::String(_) => {}
            Expression::Variable(name) => self.walk_name(scope, name, path, found),
            Expression::Traversal(start, keys, _) => {
                let path = self.extend_path(scope, keys, path, found);
                self.walk(scope, start, &path, found);
            }
            Expression::Conditional(parts) => {
                let [condition, if_true, if_false] = &**parts;
                self.walk(scope, condition, &[], found);
                self.walk(scope, if_true, path, found);
                self.walk(scope, if_false, path, found);
            }
            // A template of one interpolation is that value.
            Expression::Template(parts) if parts.len() == 1 => self.walk_all(scope, parts, path, found),
            Expression::Array(items) => match path {
                [InputStep::Key(key), rest @ ..] => {
                    // Any other key is the element of a set, and so is known.
                    if let Some(item) = key.parse().ok().and_then(|position: usize| items.get(position)) {
                        self.walk(scope, item, rest, found);
                    }
                }
                [InputStep::Any | InputStep::Splat, rest @ ..] => self.walk_all(scope, items, rest, found),
                _ => self.walk_all(scope, items, path, found),
            },
            Expression::Object(fields) => self.walk_object(scope, expression, fields, without_splats(path), found),
            Expression::For(for_expression) => self.walk_loop(scope, expression, for_expression, path, found),
            Expression::Call(call) => self.walk_call(scope, expression, call, path, found),
            // Whether an object is null does not depend on its fields.
            Expression::Operation(Operator::Equal | Operator::NotEqual, operands)
                if operands.len() == 2 && operands.contains(&Expression::Null) =>
            {
                self.walk_all(scope, operands, &[InputStep::Keys], found);
            }
            Expression::Template(_) | Expression::Operation(..) => self.walk_whole(scope, expression, path, found),
        }
    }

    fn walk_all(&mut self, scope: Scope, expressions: &'c [Expression], path: &[InputStep], found: &mut Vec<usize>) {
        for expression in expressions {
            self.walk(scope, expression, path, found);
        }
    }

    /// Each part of the result depends on all operands. All paths share one node.
    fn walk_whole(&mut self, scope: Scope, expression: &'c Expression, path: &[InputStep], found: &mut Vec<usize>) {
        if !path.is_empty() {
            return found.push(self.node(scope, expression, &[]));
        }
        for part in expression.parts() {
            self.walk(scope, part, &[], found);
        }
    }

    fn walk_object(
        &mut self,
        scope: Scope,
        object: &'c Expression,
        fields: &'c [(Expression, Expression)],
        path: &[InputStep],
        found: &mut Vec<usize>,
    ) {
        let positions: Vec<usize> = match path.first() {
            Some(InputStep::Key(wanted)) => {
                let index = self.known_fields.entry(std::ptr::from_ref(object)).or_insert_with(|| index_fields(fields));
                let of_key = |key: Option<&str>| index.get(&key).cloned().unwrap_or_default();
                [of_key(Some(wanted)), of_key(None)].concat()
            }
            _ => (0..fields.len()).collect(),
        };
        for (key, value) in positions.into_iter().filter_map(|position| fields.get(position)) {
            self.walk(scope, key, &[], found);
            if path.first() != Some(&InputStep::Keys) {
                self.walk(scope, value, path.get(1..).unwrap_or_default(), found);
            }
        }
    }

    fn walk_loop(
        &mut self,
        scope: Scope,
        expression: &'c Expression,
        for_expression: &'c ForExpression,
        path: &[InputStep],
        found: &mut Vec<usize>,
    ) {
        let ForExpression { key_name, value_name, collection, key, value, groups, condition } = for_expression;
        let path = if key.is_some() { without_splats(path) } else { path };
        let rest = path.get(1..).unwrap_or_default();
        // With `NAME => ...`, a key of the result tells the value of that variable.
        let known = match (path.first(), key) {
            (Some(InputStep::Key(wanted)), Some(Expression::Variable(name)))
                if name == value_name || Some(name) == key_name.as_ref() =>
            {
                Some((name.as_str(), wanted.clone()))
            }
            (Some(InputStep::Key(_)), _) => {
                return found.push(self.node(scope, expression, &prepend(InputStep::Any, rest)));
            }
            _ => None,
        };

        let wanted = known.as_ref().map(|(_, wanted)| wanted.clone());
        let id = (scope, std::ptr::from_ref(expression), wanted.clone());
        let inner = self.known_loops.get(&id).copied().unwrap_or_else(|| {
            let is_key_known = known.as_ref().is_some_and(|(name, _)| name != value_name);
            let names = BoundNames::Loop { key: key_name.as_deref(), value: value_name, known };
            self.bind(Binding { outer: scope, names, collection, key: if is_key_known { wanted } else { None } })
        });
        self.known_loops.insert(id, inner);

        found.push(self.node(scope, collection, &[InputStep::Keys]));
        for part in key.iter().chain(condition) {
            self.walk(inner, part, &[], found);
        }
        match path.first() {
            Some(InputStep::Keys) if key.is_some() => {}
            Some(InputStep::Keys) => self.walk(inner, value, path, found),
            _ => self.walk(inner, value, if *groups { &[] } else { rest }, found),
        }
    }

    fn walk_call(
        &mut self,
        scope: Scope,
        expression: &'c Expression,
        call: &'c FunctionCall,
        path: &[InputStep],
        found: &mut Vec<usize>,
    ) {
        let name = call.name.as_str();
        match (name, call.arguments.as_slice(), path) {
            ("plantimestamp", ..) => found.push(self.add(Input::Clock)),
            ("merge", [maps], _) if call.expands => {
                found.push(self.node(scope, maps, &prepend(InputStep::Any, &with_any_key(path))));
            }
            _ if call.expands => self.walk_whole(scope, expression, path, found),
            ("length" | "keys", [collection], _) => found.push(self.node(scope, collection, &[InputStep::Keys])),
            ("lookup", [map, key, default @ ..], _) => {
                let step = self.step(scope, key, found);
                self.walk(scope, map, &prepend(step, path), found);
                self.walk_all(scope, default, path, found);
            }
            ("element" | "one", [list, position @ ..], _) => {
                found.push(self.node(scope, list, &prepend(InputStep::Any, path)));
                self.walk_all(scope, position, &[], found);
            }
            // The key of a set's element is that element, and so is known.
            ("toset", _, [InputStep::Key(key), ..]) if key.parse::<usize>().is_err() => {}
            (_, arguments, [first, rest @ ..]) if LISTING_FUNCTIONS.contains(&name) => {
                let path = prepend(InputStep::Any, if *first == InputStep::Keys { path } else { rest });
                found.extend(arguments.iter().map(|argument| self.node(scope, argument, &path)));
            }
            (_, arguments, _) if SELECTING_FUNCTIONS.contains(&name) => self.walk_all(scope, arguments, path, found),
            _ => self.walk_whole(scope, expression, path, found),
        }
    }

    /// Follows the first name of a reference. Its other names are the beginning of `path`.
    fn walk_name(&mut self, scope: Scope, root: &str, path: &[InputStep], found: &mut Vec<usize>) {
        if let Some(binding) = self.find_binding(scope, root) {
            return self.walk_bound(&binding, root, path, found);
        }

        let module = scope.module;
        let node = match (root, path) {
            // A name alone is a keyword, as in `on_failure = continue`.
            (_, []) | ("path" | "self" | "terraform" | "tofu", _) => return,
            ("local", [InputStep::Key(name), rest @ ..]) => {
                let value = self.config(module).and_then(|config| config.local(name));
                value.map(|value| self.node(Scope::of_module(module), value, rest))
            }
            ("var", [InputStep::Key(name), ..])
                if scope.module == Scope::ROOT.module && self.caller_variables.contains(name) =>
            {
                Some(self.add(Input::CallerName))
            }
            ("var", [InputStep::Key(name), rest @ ..]) => {
                // The variables of the root module, and defaults, read nothing from the cloud.
                let Some((caller, call)) = self.modules.get(module).and_then(|one| one.call.clone()) else { return };
                let call = self.definition(caller.module, &format!("module.{call}"));
                let Some(value) = call.and_then(|call| call.argument(name)) else { return };
                Some(self.node(caller, value, rest))
            }
            ("data" | "ephemeral", [InputStep::Key(kind), InputStep::Key(name), rest @ ..]) => {
                Some(self.trace_reference(module, format!("{root}.{kind}.{name}"), rest))
            }
            ("resource", [InputStep::Key(kind), InputStep::Key(name), rest @ ..]) => {
                Some(self.trace_reference(module, format!("{kind}.{name}"), rest))
            }
            (_, [InputStep::Key(name), rest @ ..]) => {
                let block = format!("{root}.{name}");
                // An object that may be a block is traced as both. Only the block binds the iterators in it.
                if matches!(name.as_str(), "key" | "value") && self.definition(module, &block).is_none() {
                    return;
                }
                Some(self.trace_reference(module, block, rest))
            }
            _ => None,
        };
        found.push(node.unwrap_or_else(|| self.add(Input::Unresolved)));
    }

    fn walk_bound(&mut self, binding: &Binding<'c>, root: &str, path: &[InputStep], found: &mut Vec<usize>) {
        let (is_key, rest) = match (&binding.names, path) {
            (BoundNames::Loop { known: Some((name, _)), .. }, _) if *name == root => return,
            (BoundNames::Loop { value, .. }, _) => (*value != root, path),
            (BoundNames::Iterator(_), [InputStep::Key(field), rest @ ..]) => (field != "value", rest),
            (BoundNames::Iterator(_), _) => (false, &[][..]),
        };
        let path = match &binding.key {
            Some(_) if is_key => return,
            Some(key) => prepend(InputStep::Key(key.clone()), rest),
            None if is_key && rest.is_empty() => vec![InputStep::Keys],
            // The key of a set's element is that element, so it can have fields too.
            None => prepend(InputStep::Any, rest),
        };
        found.push(self.node(binding.outer, binding.collection, &path));
    }

    fn find_binding(&self, scope: Scope, root: &str) -> Option<Binding<'c>> {
        let binding = |scope: Scope| self.bindings.get(scope.binding?);
        let binds = |binding: &&Binding<'c>| match &binding.names {
            BoundNames::Iterator(name) => name == root,
            BoundNames::Loop { key, value, .. } => *key == Some(root) || *value == root,
        };
        std::iter::successors(binding(scope), |inner| binding(inner.outer)).find(binds).cloned()
    }

    /// The path into the start of a traversal with these `keys`, for `path` of its result.
    fn extend_path(
        &mut self,
        scope: Scope,
        keys: &'c [Option<Expression>],
        path: &[InputStep],
        found: &mut Vec<usize>,
    ) -> Vec<InputStep> {
        let mut steps: Vec<InputStep> =
            keys.iter().map(|key| key.as_ref().map_or(InputStep::Splat, |key| self.step(scope, key, found))).collect();
        let Some(splat) = steps.iter().position(|step| *step == InputStep::Splat) else {
            return [steps.as_slice(), path].concat();
        };

        // After a splat, an index can belong to each element or to the resulting list. Only a name is certain.
        let is_name = |step: &&InputStep| matches!(step, InputStep::Key(key) if key.parse::<usize>().is_err());
        let end = splat + 1 + steps.iter().skip(splat + 1).take_while(is_name).count();
        if let ([InputStep::Key(_) | InputStep::Any | InputStep::Splat, rest @ ..], true) = (path, end == steps.len()) {
            return [steps.as_slice(), rest].concat();
        }
        steps.truncate(end);
        steps
    }

    /// The step that an index or an attribute name takes. A computed one is an input itself.
    fn step(&mut self, scope: Scope, key: &'c Expression, found: &mut Vec<usize>) -> InputStep {
        if let Some(key) = self.known_key(scope, key) {
            return InputStep::Key(key);
        }
        self.walk(scope, key, &[], found);
        InputStep::Any
    }

    fn known_key(&self, scope: Scope, key: &Expression) -> Option<String> {
        match key {
            Expression::String(text) | Expression::Number(text) => Some(text.clone()),
            Expression::Template(parts) => parts.iter().map(|part| self.known_key(scope, part)).collect(),
            Expression::Variable(root) => match self.find_binding(scope, root)?.names {
                BoundNames::Loop { known: Some((name, value)), .. } if name == root => Some(value),
                _ => None,
            },
            Expression::Traversal(_, keys, _) if keys.len() == 1 => {
                let (root, field) = key.reference()?;
                let binding = self.find_binding(scope, root)?;
                let is_set = matches!(binding.collection, Expression::Call(call) if call.name == "toset");
                let is_key = matches!(binding.names, BoundNames::Iterator(_)) && (field != "value" || is_set);
                if is_key { binding.key } else { None }
            }
            _ => None,
        }
    }
}

fn prepend(step: InputStep, path: &[InputStep]) -> Vec<InputStep> {
    [[step].as_slice(), path].concat()
}

/// The same path for each key, so that all keys share one node.
fn with_any_key(path: &[InputStep]) -> Vec<InputStep> {
    match path {
        [InputStep::Key(_), rest @ ..] => prepend(InputStep::Any, rest),
        _ => path.to_vec(),
    }
}

fn index_fields(fields: &[(Expression, Expression)]) -> HashMap<Option<&str>, Vec<usize>> {
    let mut index = HashMap::<_, Vec<_>>::new();
    for (position, (key, _)) in fields.iter().enumerate() {
        index.entry(key.as_str()).or_default().push(position);
    }
    index
}
