{"StartAt": "File", "States": {"File": {"Type": "Task", "Resource": "${function}", "Retry": ${retry}, "End": true}}}
