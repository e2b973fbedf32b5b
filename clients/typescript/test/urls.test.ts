import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { ImageUrlBuilder, versionOf } from "../src/index.js";
import loader from "../src/next.js";
import { ImageUrlSigner } from "../src/server.js";

const baseUrl = "https://images.example.com/base";
const pair = { key: "736563726574", salt: "68656c6c6f" };
const source = "local:///photo.jpg";
const encoded = Buffer.from(source).toString("base64url");
const signer = new ImageUrlSigner({ baseUrl, tenant: "t-1", ...pair });
const builder = new ImageUrlBuilder({ baseUrl });

test("the signature equals that of OpenSSL, and can be shortened", async () => {
  const short = new ImageUrlSigner({ baseUrl, ...pair, signatureSize: 6 });

  const signature = "aHEWPMTLxyzYX_NHxAIHdWEsKxKsqIRf0ZshbbsIFRc";
  assert.equal(await signer.url(source, { width: 300 }), `${baseUrl}/t/t-1/${signature}/w:300/${encoded}`);
  assert.equal(await short.url(source, { width: 300 }), `${baseUrl}/aHEWPMTL/w:300/${encoded}`);
});

test("an original's version changes with its content and its focal point", () => {
  const sha256 = "0123456789abcdef".repeat(4);

  assert.equal(versionOf({ sha256 }), "0123456789abcdef");
  assert.equal(versionOf({ sha256, focalPoint: { x: 0.3, y: 1 } }), "0123456789abcdef-0.3000-1.0000");
});

test("a missing or malformed signing pair is rejected", () => {
  for (const key of [undefined, "", "abc", "zz"]) {
    assert.throws(() => new ImageUrlSigner({ baseUrl, ...pair, key }), TypeError);
  }
});

test("text in an option cannot add another option, and a URL parser does not change it", () => {
  const url = builder.url(source, { version: '"a/w:9, é\'"', extra: "/fn:a b%2Fc%/g:sm" });

  assert.equal(url, `${baseUrl}/unsafe/cb:a%2Fw%3A9%2C%20%C3%A9%27/fn:a%20b%2Fc%25/g:sm/${encoded}`);
  assert.equal(new URL(url).href, url);
});

test("a srcset keeps the aspect ratio and lists each width once", () => {
  const srcset = builder.srcset(source, [100, 250, 100], { width: 400, height: 300, fit: "cover" });

  const url = (size: string) => `${baseUrl}/unsafe/rt:fill/${size}/${encoded}`;
  assert.equal(srcset, `${url("w:100/h:75")} 100w, ${url("w:250/h:188")} 250w`);
  assert.throws(() => builder.srcset(source, [100], { height: 300 }), TypeError);
  assert.throws(() => builder.srcset(source, [0]), RangeError);
});

test("the Next.js loader returns the signed URL of the next larger width", async () => {
  const options = { width: 4, height: 3, quality: 70, version: "a,b=c#millrace=" };
  for (const widths of [[640], [3840, 64, 640, 6400], Array.from({ length: 60 }, (_, index) => 7 + index * 10)]) {
    const src = await signer.nextSrc(source, options, widths);
    for (const width of [1, 64, 65, 640, 3840, 9000]) {
      const expected = Math.min(...widths.filter((candidate) => candidate >= width), Math.max(...widths));
      assert.equal(`${loader({ src, width })} ${expected}w`, await signer.srcset(source, [expected], options));
    }
    assert.ok(!src.includes(pair.key) && !src.includes(pair.salt));
  }
});

test("the Next.js loader returns other sources unchanged", () => {
  assert.equal(loader({ src: "/logo.png#top", width: 64 }), "/logo.png#top");
});

test("browsers cannot load the server entry point, but edge runtimes can", () => {
  const manifest = JSON.parse(readFileSync("package.json", "utf8")) as { exports: Record<string, object> };
  const entries = Object.entries(manifest.exports["./server"] ?? {}) as [string, string][];
  const canLoad = (...conditions: string[]) => {
    const file = entries.find(([condition]) => conditions.includes(condition))?.[1] ?? "";
    return spawnSync(process.execPath, [file.replace("./dist/", "out/src/")]).status === 0;
  };

  assert.equal(canLoad("browser", "default"), false);
  assert.equal(canLoad("edge-light", "browser", "default"), true);
  assert.equal(canLoad("workerd", "browser", "default"), true);
});
