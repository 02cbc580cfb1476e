// An OpenID provider on loopback, with the public client "meshkit". Any name and password sign in.
// A name that begins with "guest" is only in the group Guests, and all others in 200 groups.
// The ID tokens of a name that begins with "brief" last 6 seconds, and all others 5 minutes.
//
//   node provider.js PORT [CONSOLE_URL...]
//
// A native client may not redirect to https://127.0.0.1, so use a name such as https://node.localhost:9440/console.

import {randomUUID} from 'node:crypto';
import Provider from 'oidc-provider';

const [port, ...consoles] = process.argv.slice(2);
const groups = ['Platform Team', ...Array.from({length: 199}, () => randomUUID())];

const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [{
    client_id: 'meshkit',
    application_type: 'native',
    token_endpoint_auth_method: 'none',
    grant_types: ['authorization_code', 'refresh_token', 'urn:ietf:params:oauth:grant-type:device_code'],
    redirect_uris: ['http://127.0.0.1/callback', ...consoles],
  }],
  claims: {email: ['email'], groups: ['groups']},
  conformIdTokenClaims: false,
  findAccount: (_, sub) => ({accountId: sub, claims: () => ({sub, email: `${sub.split('|').at(-1)}@example.com`, groups: sub.startsWith('guest') ? ['Guests'] : groups})}),
  features: {deviceFlow: {enabled: true}, revocation: {enabled: true}},
  ttl: {IdToken: (_, token) => (token.available.sub.startsWith('brief') ? 6 : 300)},
});

// The provider's pages would load a font from the internet.
provider.use((context, next) => {
  context.set('content-security-policy', "default-src 'self' 'unsafe-inline'");
  return next();
});
// Imitates a provider that ignores requests to ask for the password again, while the cookie "lax" is set.
provider.use((context, next) => {
  if (context.path === '/auth' && context.cookies.get('lax', {signed: false})) {
    const {max_age: _, ...query} = context.query;
    context.query = {...query, prompt: 'consent'};
  }
  return next();
});
provider.on('grant.success', context => console.log(`granted ${context.oidc.params.grant_type}`));
provider.on('grant.revoked', () => console.log('revoked'));
provider.listen(port, '127.0.0.1', () => console.log('listening'));
