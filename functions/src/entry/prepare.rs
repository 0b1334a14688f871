//! The function `prepare`: pins the workspace's configuration and orders the plan. It also tells a run whose task ECS has
//! refused how long to wait.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_control::runs::orders::TaskParameters;
use plangate_control::steps::prepare::prepare;
use plangate_control::waiting::capacity::{TaskRefusal, pause};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use crate::runtime::{Clients, FunctionError, run_step};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Input {
    run: RunId,
    #[serde(default, rename = "hints")]
    _hints: IgnoredAny,
    capacity: Option<Capacity>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Capacity {
    refusal: Option<TaskRefusal>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Answer {
    Order(TaskParameters),
    Capacity { pause: u32 },
}

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    run_step(&[], handle).await
}

async fn handle(clients: &'static Clients, input: Input, now: Timestamp) -> Result<Answer, FunctionError> {
    let context = clients.context(now);
    Ok(match input.capacity {
        Some(Capacity { refusal }) => Answer::Capacity { pause: pause(&context, &input.run, refusal.as_ref()).await? },
        None => Answer::Order(prepare(&context, &input.run).await?),
    })
}
