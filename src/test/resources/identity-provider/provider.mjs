// An OpenID provider for tests: node provider.mjs PORT PEOPLE_FILE TOKEN_SECONDS REDIRECT_URI ...
// The file lists the groups of each login. Every password is right. The provider ends with its standard input.

import {readFileSync} from 'node:fs';
import Provider from 'oidc-provider';

const [port, peopleFile, tokenSeconds, ...redirectUris] = process.argv.slice(2);

function findAccount(_, login) {
  const groups = JSON.parse(readFileSync(peopleFile))[login] ?? [];
  return {accountId: login, claims: () => ({sub: login, email: `${login}@example.com`, email_verified: true, groups})};
}

new Provider(`http://127.0.0.1:${port}`, {
  clients: [{
    client_id: 'varve',
    token_endpoint_auth_method: 'none',
    grant_types: ['authorization_code', 'refresh_token', 'urn:ietf:params:oauth:grant-type:device_code'],
    redirect_uris: redirectUris,
  }],
  findAccount,
  claims: {email: ['email', 'email_verified'], groups: ['groups']},
  conformIdTokenClaims: false, // puts these claims into the ID token
  features: {deviceFlow: {enabled: true}, revocation: {enabled: true}},
  ttl: {IdToken: Number(tokenSeconds)},
}).listen(Number(port), '127.0.0.1', () => console.log('Listening'));

process.stdin.on('end', () => process.exit()).resume();
