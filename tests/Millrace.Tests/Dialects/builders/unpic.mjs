// Usage: node unpic.mjs OPERATIONS...
// Prints one Cloudflare URL for each JSON object of operations.
import { generate } from 'unpic/providers/cloudflare';

for (const request of process.argv.slice(2)) console.log(generate('/photo.png', JSON.parse(request)));
