// Starts Blazor, and handles the interactions that must not wait for the server.
(() => {
  const webSockets = 1;
  // Without negotiation, a circuit is one connection, so replicas need no sticky sessions.
  Blazor.start({
    circuit: { configureSignalR: hub => hub.withUrl("_blazor", { skipNegotiation: true, transport: webSockets }) },
    // Otherwise, Blazor would replace the document during some navigations and discard the theme attribute.
    ssr: { disableDomPreservation: true },
  });

  document.getElementById("components-reconnect-modal").addEventListener(
    "components-reconnect-state-changed", ({ detail }) => {
      // Blazor shows its error banner after each failed attempt to reconnect, and never hides it.
      if (detail.state === "hide") document.getElementById("blazor-error-ui").style.display = "none";
      // A restarted server or another replica does not have this tab's circuit.
      if (detail.state === "rejected") reloadAfterUploads();
    });

  function reloadAfterUploads() {
    if ("uploading" in document.documentElement.dataset) setTimeout(reloadAfterUploads, 500);
    else location.reload();
  }

  // All tabs share the cookie. A tab that kept an older session would show one tenant and upload to another.
  const session = document.body.dataset.session;
  const tabs = new BroadcastChannel(`millrace-session ${document.baseURI}`);
  tabs.onmessage = ({ data }) => {
    if (data === null) location.assign(new URL("sign-in", document.baseURI));
    else if (data !== session) location.reload();
  };
  tabs.postMessage(session);
  addEventListener("submit", event => event.target.matches("[data-sign-out]") && tabs.postMessage(null));

  // The second click of a double click would repeat the action, or hit what the first click has opened.
  addEventListener("click", event => {
    if (event.detail < 2 || !event.target.closest(".mud-button-root, .mud-overlay")) return;
    if (event.target.closest(".cursor-pager")) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  }, { capture: true });

  addEventListener("click", event => {
    if (event.target.closest("[data-reload]")) location.reload();
    const button = event.target.closest("[data-copy]");
    if (button) copy(button);
  });

  async function copy(button) {
    const text = button.dataset.copy;
    const isCopied = await navigator.clipboard?.writeText(text).then(() => true, () => false)
      || copyBySelection(button, text);
    const announcer = document.getElementById("announcer");
    announcer.textContent = isCopied ? "Copied" : "The browser did not allow copying";
    button.toggleAttribute("data-copied", isCopied);
    setTimeout(() => {
      button.removeAttribute("data-copied");
      announcer.textContent = "";
    }, 2000);
  }

  // The clipboard API is missing on plain HTTP, except on localhost.
  function copyBySelection(button, text) {
    const field = Object.assign(document.createElement("textarea"), { value: text, className: "visually-hidden" });
    button.after(field);
    field.select();
    const isCopied = document.execCommand("copy");
    field.remove();
    button.focus();
    return isCopied;
  }
})();
