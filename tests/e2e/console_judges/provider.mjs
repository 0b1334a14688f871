// An OpenID Connect provider that accepts any name and password. It prints its issuer, and then reads its one client from standard input.
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import Provider from 'oidc-provider';

const server = createServer();
await new Promise(listening => server.listen(0, '127.0.0.1', listening));
const issuer = `http://localhost:${server.address().port}`;
console.log(issuer);

const input = createInterface({ input: process.stdin });
input.once('line', client => {
  const provider = new Provider(issuer, {
    // As in Keycloak, the provider lists a scope that the client may not ask for.
    clients: [{ ...JSON.parse(client), scope: 'openid profile email' }],
    scopes: ['openid', 'profile', 'email', 'groups'],
    pkce: { required: () => true },
    claims: { openid: ['sub'], profile: ['name'], email: ['email', 'email_verified'] },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, email: `${sub}@example.com`, email_verified: true }) }),
  });
  server.on('request', provider.callback());
  console.log('ready');
});
input.once('close', () => process.exit());
