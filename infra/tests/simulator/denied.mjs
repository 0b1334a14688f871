// Reads actions and roles as JSON from standard input, and prints the actions that each role cannot call in any of the given requests.
import { readFileSync } from 'node:fs'
import { runUnsafeSimulation } from '@cloud-copilot/iam-simulate'

const { actions, roles, requests } = JSON.parse(readFileSync(0, 'utf8'))
const accountId = '111122223333'
const named = (policies) => policies.map((policy) => ({ name: 'policy', policy }))

function allows(role, action, { resource, context }) {
  return 'Allowed' === runUnsafeSimulation({
    request: { principal: `arn:aws:iam::${accountId}:role/apply`, action, resource: { resource, accountId }, contextVariables: context },
    identityPolicies: named(role.policies),
    permissionBoundaryPolicies: role.boundary ? named([role.boundary]) : undefined,
    serviceControlPolicies: [],
    resourceControlPolicies: [],
  }, {})
}

console.log(JSON.stringify(roles.map((role) => actions.filter((action) => !requests.some((request) => allows(role, action, request))))))
