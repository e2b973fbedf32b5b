// Usage: node frameworks.mjs TOKEN REQUESTS...
// Prints the path and query of one URL for each JSON object, which has a builder's name, a source and parameters.
import { log } from 'node:console';
import { argv } from 'node:process';
import ImgixClient from '@imgix/js-core';
import { generate as cloudflare } from 'unpic/providers/cloudflare';
import { generate as imgix } from 'unpic/providers/imgix';

const [secureURLToken, ...requests] = argv.slice(2);
const domain = 'images.example.com';
const client = new ImgixClient({ domain, secureURLToken });
const nuxt = name => async (source, modifiers) => {
  const { default: provider } = await import(`@nuxt/image/runtime/providers/${name}`);
  return provider().getImage(source, { modifiers, baseURL: '/' }).url;
};
const builders = {
  'js-core': (source, parameters) => client.buildURL(source, parameters).replace(`https://${domain}`, ''),
  'unpic-imgix': imgix,
  'unpic-cloudflare': cloudflare,
  'nuxt-imgix': nuxt('imgix'),
  'nuxt-umbraco': nuxt('umbraco'),
  'nuxt-imgproxy': nuxt('imgproxy'),
};
for (const request of requests) {
  const { builder, source, parameters } = JSON.parse(request);
  log(await builders[builder](source, parameters));
}
