//! The size of a workspace's tasks: processors and memory, as Fargate offers them.

use schemars::{JsonSchema, json_schema};
use serde::{Deserialize, Serialize};

use crate::settings::{SpecError, require};

/// Fargate's sizes: units of CPU, the least and the most memory in MiB, and the step between two values.
/// <https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-cpu-memory-error.html>
const OFFERED: [(u32, u32, u32, u32); 8] = [
    (256, 512, 512, 512),
    (256, 1024, 2048, 1024),
    (512, 1024, 4096, 1024),
    (1024, 2048, 8192, 1024),
    (2048, 4096, 16_384, 1024),
    (4096, 8192, 30_720, 1024),
    (8192, 16_384, 61_440, 4096),
    (16_384, 32_768, 122_880, 8192),
];

/// The size of the Fargate tasks that plan and apply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("anyOf" = OFFERED.map(schema_of_row)))]
pub struct TaskSize {
    /// The task's CPU in Fargate units, where 1024 is one vCPU.
    pub cpu: u32,
    /// The task's memory in MiB.
    pub memory: u32,
}

impl TaskSize {
    pub(super) fn validate(self) -> Result<(), SpecError> {
        let Self { cpu, memory } = self.nearest();
        let expected =
            format!("must be a size that Fargate offers; the nearest is `{{\"cpu\": {cpu}, \"memory\": {memory}}}`");
        require("task_size", self == Self { cpu, memory }, expected)
    }

    /// The smallest size of Fargate with at least this CPU and this memory, otherwise the largest one.
    fn nearest(self) -> Self {
        // `{"cpu": 2, "memory": 8}` means processors and GiB.
        let in_units = |value: u32, least| if value < least { value * 1024 } else { value };
        let (cpu, memory) = (in_units(self.cpu, 256), in_units(self.memory, 512));
        let fitting = OFFERED.into_iter().find_map(|(offered, least, most, step)| {
            let memory = memory.max(least).checked_next_multiple_of(step)?;
            (offered >= cpu && memory <= most).then_some(Self { cpu: offered, memory })
        });
        fitting.unwrap_or(Self { cpu: 16_384, memory: 122_880 })
    }
}

fn schema_of_row((cpu, least, most, step): (u32, u32, u32, u32)) -> schemars::Schema {
    let memory = json_schema!({ "minimum": least, "maximum": most, "multipleOf": step });
    json_schema!({ "properties": { "cpu": { "const": cpu }, "memory": memory } })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_sizes_of_fargate_are_accepted() {
        for (cpu, memory) in [(256, 512), (256, 2048), (1024, 4096), (2048, 5120), (4096, 30_720), (16_384, 122_880)] {
            assert_eq!(TaskSize { cpu, memory }.validate(), Ok(()), "{cpu} {memory}");
        }
        let refused = TaskSize { cpu: 2, memory: 8 }.validate().unwrap_err().to_string();
        assert_eq!(
            refused,
            "`task_size` must be a size that Fargate offers; the nearest is `{\"cpu\": 2048, \"memory\": 8192}`"
        );
    }

    #[test]
    fn the_nearest_size_has_at_least_what_was_asked_for() {
        for (asked, nearest) in [
            ((256, 1536), (256, 2048)),
            ((256, 4096), (512, 4096)),
            ((1000, 1000), (1024, 2048)),
            ((1024, 4097), (1024, 5120)),
            ((4096, 32_768), (8192, 32_768)),
            ((8192, 17_408), (8192, 20_480)),
            ((0, 0), (256, 512)),
            ((u32::MAX, u32::MAX), (16_384, 122_880)),
        ] {
            let (cpu, memory) = asked;
            assert_eq!(TaskSize { cpu, memory }.nearest(), TaskSize { cpu: nearest.0, memory: nearest.1 }, "{asked:?}");
        }
    }
}
