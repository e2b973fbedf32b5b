"""Budgets and their alerts."""
from __future__ import annotations

from typing import Any, Dict, List

from client.outcomes import PNG
from client.samples import LOGO, RED
from client.site import Site
from client.tenant import Tenant
from harness.checks import check_match, check_soon
from harness.web import parse_json


def check_budgets(site: Site) -> None:
    """A tenant's and an operator's budget, their alerts and the hard limit."""
    tenant, url = Tenant(site, "Budget"), "/v1/account/budget"
    own: Dict[str, Any] = {"owner": "tenant", "conversions": 5, "hard": True}

    def read_alerts() -> List[Any]:
        return [parse_json(body) for _, _, body in site.stub.calls_to("/alerts")]

    check_match("no budget", tenant.call("GET", url).json, {"budgets": []})
    types = ("--types", "budget.warning,budget.exceeded")
    check_match(
        "endpoints put", site.command("endpoints", "put", "Budget", "app", site.stub.base + "/alerts", *types)[0], 0,
    )
    check_match(
        "PUT", tenant.call("PUT", url, {"conversions": 5, "hard": True}).json, {"budgets": [{**own, "state": "ok"}]},
    )
    check_match("a budget of 0", tenant.call("PUT", url, {"conversions": 0, "hard": True}).status, 400)
    for count, used, state in ((4, 4, "warning"), (1, 5, "exceeded")):
        for _ in range(count):
            tenant.convert("width=10")
        check_soon(f"the state {state}", lambda: tenant.call("GET", url).json, {"budgets": [{"state": state}]})
        data = {**own, "id": str, "tenant": tenant.id, "used": used}
        alert = {"type": "budget." + state, "timestamp": str, "data": data}
        check_soon(f"the alert {state}", lambda: read_alerts()[-1:], [alert])
    check_soon("a conversion above the budget", lambda: tenant.convert("width=10").outcome, (403, "budget-exceeded"))
    check_match(
        "a job above the budget", tenant.call("POST", "/v1/jobs?width=10", RED).outcome, (403, "budget-exceeded"),
    )
    check_match("an original above the budget", tenant.put("a.png", LOGO).status, 201)
    check_match("budget put --soft", site.command("budget", "put", "Budget", "2", "--soft")[0], 0)
    operators = {"budgets": [{"owner": "operator", "conversions": 2, "hard": False}]}
    check_match("DELETE removes only the tenant's budget", tenant.call("DELETE", url).json, operators)
    check_match("the operator's view", tenant.admin("GET", "/budget").json, operators)
    code, shown = site.command("budget", "show", "Budget")
    check_match("budget show", (code, shown), (0, operators))
    check_soon("a soft budget", lambda: tenant.convert("width=10").outcome, PNG)
    code, _ = site.command("budget", "remove", "Budget")
    check_match("budget remove", (code, tenant.call("GET", url).json), (0, {"budgets": []}))
