//! Applies the catalog's price rule to one side of a resource.

use std::cell::RefCell;

use plangate_catalog::cost::{CostClass, NamedValue, PriceLine, PriceRule};
use plangate_catalog::terms::{Clauses, Term, ValuePath};
use plangate_plan::clauses::Subject as _;
use plangate_plan::clauses::values::{from_json, from_number, number, plain, values_at};
use plangate_plan::value::Value;

use crate::breakage::clauses::Scope;
use crate::workspace::{Object, Side, Workspace};

/// What AWS charges for one resource, apart from the prices.
#[derive(Default)]
pub(super) struct Charges<'m> {
    /// By price key.
    pub(super) quantities: Vec<(String, f64)>,
    /// Why some are missing.
    pub(super) gap: Option<String>,
    pub(super) depends_on_use: bool,
    /// For each purchase option that may apply, what decides how much is bought in that way.
    pub(super) purchase: Vec<Option<Vec<Value<'m>>>>,
    /// Every value that was read. If they are equal on both sides, so is the cost, even if it is not known.
    pub(super) inputs: Vec<Value<'m>>,
    /// The attributes that name other resources, and the values that were read in those.
    pub(super) links: Vec<Value<'m>>,
    pub(super) linked: Vec<Value<'m>>,
    /// Whether it names a resource that the plan does not have.
    pub(super) has_broken_link: bool,
}

impl<'m> Charges<'m> {
    /// `former` is the resource before its change, if `resource` is the one after it.
    pub(super) fn read(
        workspace: &Workspace<'m, '_>,
        side: Side,
        resource: &Value<'m>,
        former: &Value<'m>,
        rule: &'static PriceRule,
    ) -> Self {
        let mut charges = Self::default();
        let mut reader = Reader { workspace, side, rule, block: resource, former, charges: &mut charges };
        reader.add_lines(1.0);
        // These are no inputs, because they do not enter an amount.
        let mut ignored = Self::default();
        let mut reader = Reader { charges: &mut ignored, ..reader };
        let depends_on_use = rule.by_use.as_ref().is_some_and(|clauses| reader.holds(clauses) != Ok(false));
        let purchase = rule.purchase_options.iter().map(|option| reader.purchase(option)).collect();
        Self { depends_on_use, purchase, ..charges }
    }
}

struct Reader<'r, 'm, 'd> {
    workspace: &'r Workspace<'m, 'd>,
    side: Side,
    rule: &'static PriceRule,
    /// The resource, or one of its blocks.
    block: &'r Value<'m>,
    former: &'r Value<'m>,
    charges: &'r mut Charges<'m>,
}

/// Each error says why a line cannot be priced.
impl<'r, 'm, 'd> Reader<'r, 'm, 'd> {
    fn add_lines(&mut self, times: f64) {
        for line in &self.rule.lines {
            if let Err(gap) = self.add_line(line, times) {
                self.charges.gap.get_or_insert(gap);
            }
        }
    }

    fn add_line(&mut self, line: &PriceLine, times: f64) -> Result<(), String> {
        if !self.holds(&line.condition)? {
            return Ok(());
        }
        let quantity = times * self.quantity(line)?;
        if quantity == 0.0 {
            return Ok(());
        }

        let like = line.like.as_deref().map(|kind| plangate_catalog::costs().class(kind));
        match (&line.price, &line.each, like) {
            (Some(template), ..) => {
                let key = self.fill(template)?;
                self.charges.quantities.push((key, quantity));
            }
            (None, Some(blocks), Some(CostClass::Priced(rule))) => {
                for block in &self.values(blocks) {
                    Reader { rule, block, former: &Value::Null, charges: self.charges, ..*self }.add_lines(quantity);
                }
            }
            _ => {
                for term in &line.sized_by {
                    self.values(term);
                }
                let cause = line.condition.0.last().map_or("configuration", |(term, _)| self.argument(term));
                return Err(format!("plangate cannot price this `{cause}`"));
            }
        }
        Ok(())
    }

    fn purchase(&mut self, option: &PriceLine) -> Option<Vec<Value<'m>>> {
        let may_apply = self.holds(&option.condition) != Ok(false);
        may_apply.then(|| option.sized_by.iter().flat_map(|term| self.values(term)).collect())
    }

    fn holds(&mut self, clauses: &Clauses) -> Result<bool, String> {
        let (workspace, side, block, visited) = (self.workspace, self.side, self.block, RefCell::default());
        let scope = Scope { workspace, object: None, side, resource: block, block, former: None, visited: &visited };
        let mut result = Ok(true);
        for (term, test) in &clauses.0 {
            match scope.judge(term, &self.values(term), test) {
                Some(false) => return Ok(false),
                Some(true) => {}
                None => result = result.and(Err(self.not_known(term))),
            }
        }
        result
    }

    fn quantity(&mut self, line: &PriceLine) -> Result<f64, String> {
        // All factors are read before any error, so that each is an input.
        let factors: Vec<_> = line.quantity.iter().map(|term| self.number(term)).collect();
        let mut included = line.above.iter().map(|term| self.number(term)).sum::<Result<f64, _>>()?;
        let mut product = 1.0;
        for factor in factors {
            product *= (factor? - std::mem::take(&mut included)).max(0.0);
        }
        Ok(product)
    }

    fn number(&mut self, term: &Term) -> Result<f64, String> {
        if let Term::Product(factors) = term {
            return factors.iter().map(|factor| self.number(factor)).product();
        }
        // Of several definitions in one family, any can be the latest.
        let values = self.values(term);
        let numbers = values.iter().map(|value| number(value).or_else(|| task_size(value.text()?)));
        let largest = numbers.collect::<Option<Vec<_>>>().and_then(|numbers| numbers.into_iter().reduce(f64::max));
        largest.filter(|number| number.is_finite()).ok_or_else(|| self.not_known(term))
    }

    fn fill(&mut self, template: &str) -> Result<String, String> {
        let mut pieces = Vec::new();
        for (position, piece) in template.split(['{', '}']).enumerate() {
            if position % 2 == 0 {
                pieces.push(Ok(piece.to_owned()));
                continue;
            }
            let term = Term::parse(piece);
            let values = self.values(&term);
            pieces.push(values.first().and_then(Value::word).map(str::to_owned).ok_or_else(|| self.not_known(&term)));
        }
        Ok(pieces.into_iter().collect::<Result<String, _>>()?.to_lowercase())
    }

    /// The values of a term, in which a name of the rule's `values` hides an attribute.
    fn values(&mut self, term: &Term) -> Vec<Value<'m>> {
        let Some(named) = self.named(term) else { return self.attribute(term) };

        let mut found = Vec::new();
        let mut followed = None;
        for term in &named.from {
            let target = term.paths().first().and_then(|path| path.hops.first()).map(|(kind, _)| kind);
            // A launch template that was found by its name is not looked for by its id.
            if target.is_some() && target == followed {
                continue;
            }
            let linked = self.charges.linked.len();
            found.extend(self.attribute(term));
            if self.charges.linked.len() > linked {
                followed = target;
            }
            if !found.is_empty() && !named.takes_all {
                break;
            }
        }
        if found.is_empty() {
            found.extend(named.default.as_ref().map(from_json));
        }

        if named.part.is_none() && named.words.is_empty() {
            return found;
        }
        let translate = |value: Value<'m>| {
            let Some(text) = value.word() else { return value };
            let text = named.part.and_then(|part| text.split('.').nth(part.saturating_sub(1))).unwrap_or(text);
            plain(named.words.get(text).map_or(text, String::as_str))
        };
        found.into_iter().map(translate).collect()
    }

    fn named(&self, term: &Term) -> Option<&'static NamedValue> {
        let Term::Values(ValuePath { names, hops, .. }) = term else { return None };
        if names.len() == 1 && hops.is_empty() { self.rule.values.get(name_of(term)) } else { None }
    }

    /// What the configuration calls a term.
    fn argument<'t>(&self, term: &'t Term) -> &'t str {
        name_of(self.named(term).and_then(|named| named.from.first()).unwrap_or(term))
    }

    fn not_known(&self, term: &Term) -> String {
        format!("its `{}` is unknown or redacted", self.argument(term))
    }

    fn attribute(&mut self, term: &Term) -> Vec<Value<'m>> {
        match term {
            Term::Number(number) => vec![from_number(*number)],
            Term::Values(path) => self.at(path),
            Term::Count(path) => match self.at(path) {
                // One unknown value can be a whole list, unless it stands in one.
                values if values.iter().any(Value::is_unseen) || self.is_reference(path) => vec![Value::Unknown],
                values if values.is_empty() => values,
                values => vec![from_number(values.len() as f64)],
            },
            _ => vec![Value::Unknown],
        }
    }

    fn is_reference(&self, path: &ValuePath) -> bool {
        let value = self.block.get(path.attribute(None));
        value.is_unseen() || value.text_with_holes().is_some()
    }

    fn at(&mut self, path: &ValuePath) -> Vec<Value<'m>> {
        let mut values = values_at(self.block, &path.names);
        if !values.is_empty()
            && let Some((kind, names)) = path.hops.first()
        {
            // With the whole attribute, another version of a launch template is a change too.
            let link = self.block.get(path.attribute(None)).clone();
            self.charges.inputs.push(link.clone());
            self.charges.links.push(link);
            values = values.iter().flat_map(|value| self.follow(path, kind, value, names)).collect();
        }
        self.charges.inputs.push(Value::Array(values.as_slice().into()));
        values
    }

    fn follow(&mut self, path: &ValuePath, kind: &str, value: &Value<'m>, names: &[String]) -> Vec<Value<'m>> {
        let mut objects = self.named_by(kind, value, self.side);
        // An expression such as `"${family}:${revision}"` is unknown because the plan replaces what it has named before.
        if *value == Value::Unknown {
            let former = values_at(self.former, &path.names);
            objects = former.iter().flat_map(|value| self.named_by(kind, value, Side::Before)).collect();
            objects.retain(|object| object.is_changed() && object.exists(Side::After));
        }
        if objects.is_empty() {
            self.charges.has_broken_link = true;
            return vec![Value::Unknown];
        }

        let values = objects.into_iter().flat_map(|one| values_at(self.workspace.values(one, self.side), names));
        let values: Vec<Value<'m>> = values.collect();
        self.charges.linked.push(Value::Array(values.as_slice().into()));
        values
    }

    /// A revision behind a name, as in `web:7`, counts as the one that the plan has.
    fn named_by(&self, kind: &str, value: &Value<'m>, side: Side) -> Vec<&'r Object<'m, 'd>> {
        let Some(text) = value.text_with_holes() else { return Vec::new() };
        let name = text.rsplit('/').next().and_then(|last| last.split(':').next()).unwrap_or(text);
        let found = [text, name].into_iter().map(|text| self.workspace.find_all(kind, text, side));
        found.into_iter().find(|objects| !objects.is_empty()).unwrap_or_default()
    }
}

/// ECS also takes `1 vCPU` and `2 GB` for 1024 and 2048.
fn task_size(text: &str) -> Option<f64> {
    let text = text.to_lowercase();
    let amount = text.strip_suffix("vcpu").or(text.strip_suffix("gb"))?;
    Some(amount.trim().parse::<f64>().ok()? * 1024.0)
}

fn name_of(term: &Term) -> &str {
    term.paths()
        .first()
        .and_then(|path| path.hops.last().map_or(&path.names, |(_, names)| names).last())
        .map_or("", String::as_str)
}
