"""The command line, with the flags that scripts use."""
from __future__ import annotations

import json
import os
import re

from harness.checks import check
from harness.images import PHOTO, image_size, png
from v0_1.client.management import PLAN_TERMS
from v0_1.client.receiver import Receiver
from v0_1.client.shell import Shell


def check_commands(shell: Shell, key: str, receiver: Receiver) -> None:
    check_convert(shell)
    check_administration(shell)
    check_job_submission(shell, key)
    check_usage_export(shell, receiver)
    check_maintenance(shell)
    server = shell.server
    result = shell.run(f"doctor --members {server.base}" + shell.data_flag)
    check("doctor reports its checks", result.returncode in (0, 1) and b"ok" in result.stdout, result)
    shell.expect("an unknown command", 2, "nonsense")
    shell.expect("serve on a data directory that is in use", 2, "serve --urls http://127.0.0.1:0" + shell.data_flag)


def check_convert(shell: Shell) -> None:
    path, expect = shell.path, shell.expect
    check("--version", re.match(rb"\d+\.\d+\.\d+", expect("--version", 0, "--version").stdout))
    photo, small = shell.write("in/a.png", PHOTO), shell.write("in/deep/b.png", png(50, 40))
    expect(
        "convert, a file",
        0,
        f"convert {photo} {path('a.jpg')} --width 50 --height 50 --fit cover --gravity smart --quality 70 "
        "--progressive true --metadata strip --kernels 1 --sandbox best-effort",
    )
    with open(path("a.jpg"), "rb") as file:
        check("size of the converted file", image_size(file.read()) == (50, 50))
    result = expect("convert, stdin to stdout", 0, "convert - - --format png --width 20 --grayscale true", stdin=PHOTO)
    check("size of the image on stdout", image_size(result.stdout) == (20, 13))
    expect("convert, a directory", 0, f"convert {path('in')} {path('out')} --width 20 --format webp")
    mirrored = os.path.exists(path("out", "a.webp")) and os.path.exists(path("out", "deep", "b.webp"))
    check("convert includes subdirectories", mirrored)
    expect(
        "convert with a watermark",
        0,
        f"convert {photo} {path('marked.png')} --watermark {small} --watermark-gravity south-east "
        "--watermark-opacity 50 --watermark-scale 20 --watermark-margin 4",
    )
    bad = shell.write("in/bad.png", PHOTO[:300])
    expect("convert, a damaged image among others", 1, f"convert {path('in')} {path('out2')} --width 20")
    expect("convert, an invalid value", 2, f"convert {photo} {path('x.png')} --width 0")
    os.remove(bad)


def check_administration(shell: Shell) -> None:
    expect, expect_json, data_flag = shell.expect, shell.expect_json, shell.data_flag
    listed = expect_json("tenants list --json", "tenants list")
    check("tenants list prints the fields of the API", {"id", "name", "state", "plan"} <= set(listed[0]), listed)
    tenant = expect_json("tenants create", "tenants create --name Shell --plan standard")["id"]
    expect("tenants change", 0, f"tenants change {tenant} --name 'Shell 2' --plan small" + data_flag)
    shown = expect_json("tenants show", f"tenants show {tenant}")
    check("tenants show reflects the change", (shown["name"], shown["plan"]) == ("Shell 2", "small"), shown)
    key_flags = "--name k --scopes convert,jobs --expires 2999-01-01T00:00:00Z"
    created = expect_json("keys create", f"keys create {tenant} {key_flags}")
    rotated = expect_json("keys rotate", f"keys rotate {tenant} {created['id']} --overlap 0")
    expect("keys revoke", 0, f"keys revoke {tenant} {rotated['id']}" + data_flag)
    check("keys list prints 2 keys", len(expect_json("keys list", f"keys list {tenant}")) == 2)
    plan = shell.write("plan.json", PLAN_TERMS)
    expect("plans put", 0, f"plans put shell {plan}" + data_flag)
    expect("plans put, a new version", 0, f"plans put shell {plan}" + data_flag)
    for command in ("plans list", "plans show shell", "plans history shell"):
        expect_json(command, command)
    for verb in ("suspend", "resume", "delete", "resume"):
        expect(f"tenants {verb}", 0, f"tenants {verb} {tenant}" + data_flag)
    expect("tenants show, an unknown tenant", 1, "tenants show nobody" + data_flag)
    expect("tenants list, no server", 2, f"tenants list --data {shell.path('nowhere')}")
    management = shell.server.management_url
    token = os.path.join(shell.server.data, "operator.secret")
    command = f"tenants list --state active --limit 5 --management {management} --token-file {token}"
    expect("--management and --token-file", 0, command)
    env = {"MILLRACE_MANAGEMENT": management, "MILLRACE_TOKEN": shell.server.operator_secret}
    expect("MILLRACE_MANAGEMENT and MILLRACE_TOKEN", 0, "tenants list", env=env)


def check_job_submission(shell: Shell, key: str) -> None:
    path = shell.path
    submit = (
        f"jobs submit {path('in')} --output {path('made')} --watch --server {shell.server.base} "
        f"--key-file {shell.write('key', key)} --concurrency 4 --patience 60 --webhook main "
        "--transform 'small:width=16&format=webp' --transform 'card:width=30&format=png'"
    )
    shell.expect("jobs submit", 0, submit)
    names = [name for _, _, files in os.walk(path("made")) for name in files]
    check(
        "jobs submit writes one file per image and transform",
        sum(name.endswith(".webp") for name in names) == 2
        and sum(name.endswith(".png") for name in names) == 2
        and os.path.exists(path("made", ".millrace-jobs")),
        names,
    )
    shell.expect("jobs submit, again", 0, submit)


def check_usage_export(shell: Shell, receiver: Receiver) -> None:
    # The export runs two minutes ahead, so that a period that ended a minute ago includes all usage so far.
    clock = shell.program.clock
    later = clock.environment(add_seconds=120)
    yesterday = clock.format("%Y-%m-%d", add_seconds=-86400)
    last = clock.format("%Y-%m-%dT%H:%M:00Z", add_seconds=60)
    export = f"usage export{shell.data_flag} --from {yesterday} --to {last} --even-if-incomplete "
    result = shell.expect(
        "usage export, OpenMeter", 0, export + "--form openmeter --source /mine --event-name mine", env=later
    )
    events = [json.loads(line) for line in result.stdout.splitlines()]
    fields = {"specversion", "id", "source", "type", "subject", "time", "data"}
    check(
        "usage export prints CloudEvents",
        events and all(fields <= set(item) and item["type"] == "mine" for item in events),
        events[:1],
    )
    customers = shell.write("customers.json", {item["subject"]: "cus_1" for item in events})
    shell.expect(
        "usage export, posted for Stripe",
        0,
        export + f"--form stripe --customers {customers} --value answers --post http://127.0.0.1:{receiver.port}/meter "
        f"--token-file {shell.write('token', 'secret')} --header 'Stripe-Version: x' --patience 20",
        env=later,
    )
    calls = receiver.calls_to("/meter")
    headers = calls[0][1] if calls else {}
    check(
        "usage export sends the token and the header",
        (headers.get("authorization"), headers.get("stripe-version")) == ("Bearer secret", "x"),
        calls[:1],
    )


def check_maintenance(shell: Shell) -> None:
    expect, data_flag = shell.expect, shell.data_flag
    expect("poison list", 0, "poison list" + data_flag)
    unknown = "ab" * 32 + "/" + "cd" * 8
    expect("poison release, an unknown fingerprint", 2, f"poison release {unknown} --operator me" + data_flag)
    result = shell.run("bill status" + data_flag)  # Exits with 1 while recent usage is only in the ledger.
    check("bill status", result.returncode in (0, 1) and result.stdout.startswith(b"sealed: "), result)
    expect("bill seal", 0, "bill seal" + data_flag)
    month = shell.program.clock.format("%Y-%m")
    expect("bill --period for the current month", 2, f"bill --period {month} --out {shell.path('bills')}" + data_flag)
    expect("bill reconcile", 0, f"bill reconcile --period {month}" + data_flag)
    expect("bill declare-lost, an unknown recorder", 1, "bill declare-lost nobody 1 1-2 --reason 'a test'" + data_flag)
    for verb in ("report", "verify"):
        expect(f"archive {verb}", 0, f"archive {verb}" + data_flag)
