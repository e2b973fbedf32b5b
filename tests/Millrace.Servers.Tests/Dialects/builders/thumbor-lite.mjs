// Usage: node thumbor-lite.mjs KEY CALLS...
// Prints one signed URL for each JSON object, which maps the builder's methods to their arguments.
import Thumbor from 'thumbor-lite';

const [key, ...requests] = process.argv.slice(2);
for (const request of requests) {
  const builder = new Thumbor(key, '').setImagePath('photo.png');
  for (const [method, values] of Object.entries(JSON.parse(request))) builder[method](...values);
  console.log(builder.buildUrl());
}
