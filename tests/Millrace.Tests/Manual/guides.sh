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

# Other tests run these pages.
skip cdn; skip examples; skip upload-and-serve
# These blocks need apt or a region.
skip formats apt-get; skip video apt-get; skip caching --management

# With API keys. The page about signing starts the server.
run signing millrace.json; run signing ' serve '
run faq
millrace tenants create --name Acme --plan standard --data data
millrace keys create Acme --name web --scopes convert,jobs,account --data data --json | jq -r .key >api.key
KEY=$(cat api.key)
export KEY API_KEY=$KEY ACCOUNT_URL=http://127.0.0.1:8080
mkdir photos/acme && cp photo.jpg photos/acme/
for page in sources presets-and-watermarks signing responsive-images uploads budgets caching; do run $page; done
run originals --key-file; run originals Authorization
run jobs-and-webhooks Acme; run dialects Acme
for sample in samples/plan.*.json; do millrace plans put sample "$sample" --data data; rm "$sample"; done

# Without keys.
stop; rm -r data
server millrace serve --data data --open --images photos
run image-urls; run jobs-and-webhooks; run originals
curl -X DELETE http://127.0.0.1:8080/v1/originals/shoes/red.jpg
run trash

# These pages start their own servers.
cp -r photos public
for page in console dialects migrating-from-{cloudflare,thumbor,imagesharp,imgix}; do run $page; done
stop

for sample in samples/*.json; do echo "== $sample"; millrace config check --settings "$sample"; rm "$sample"; done
