#!/usr/bin/env bash
# Runs the samples of the guides on shared servers, and prepares what each page expects its reader to have.
# CommandsTests defines "server", writes each block to samples/PAGE.NUMBER.sh or .json, and fails if one remains.
# shellcheck disable=SC1090,SC2046

# remaining PAGE [TEXT]: lists the page's shell blocks, or those that contain the text.
remaining() { grep -lF -- "${2:-}" samples/"$1".*.sh; }
skip() { rm $(remaining "$@"); }
run() {
  local sample samples
  samples=$(remaining "$@")
  for sample in $samples; do echo "== $sample"; . "$sample"; rm "$sample"; done
}

# Other tests run this page and this example.
skip cdn; skip uploads npm
# These blocks need apt or a region.
skip formats apt-get; skip video apt-get; skip many-tenants --management

# The server of Getting started, with the presets of their guide.
mkdir data
jq '.Pictures.Site = "first"' samples/presets-and-watermarks.00.json >data/millrace.json
server millrace serve --data data --images photos
run faq
millrace keys create first --name web --scopes convert,jobs,account --data data --json | jq -r .key >api.key
millrace signing-pairs create first --data data --json >pair.json
API_KEY=$(cat api.key) SIGNING_KEY=$(jq -r .key pair.json) SIGNING_SALT=$(jq -r .salt pair.json)
export API_KEY SIGNING_KEY SIGNING_SALT
millrace originals import photos --key-file api.key
for page in image-urls signing sources presets-and-watermarks responsive-images formats convert-a-file \
  jobs-and-webhooks budgets caching originals uploads trash erasure; do run $page; done

# A second tenant.
millrace tenants create --name Acme --plan standard --data data
ACME_KEY=$(millrace keys create Acme --name web --scopes account --data data --json | jq -r .key)
export ACME_KEY
mkdir photos/acme && cp photo.jpg photos/acme/
millrace keys create Acme --name import --data data --json | jq -r .key >acme.key
millrace originals upload photo.jpg --key-file acme.key
run many-tenants
cmp photo.jpg acme-export/photo.jpg
for sample in samples/plan.*.json; do millrace plans put sample "$sample" --data data; rm "$sample"; done

# These pages start their own servers.
cp -r photos public
for page in console dialects migrating-from-{cloudflare,thumbor,imagesharp,imgix}; do run $page; done
stop

for sample in samples/*.json; do echo "== $sample"; millrace config check --settings "$sample"; rm "$sample"; done
