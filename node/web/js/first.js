// The one script that runs before a browser shows anything. It is no module, and is written in ES5, so that any browser can read it.
//
// A link's secret leaves the address before anything else happens. What the link needs is requested at once (lobby/link.js reads it).
//
// A browser that cannot run the page is told so, in words that the document brings, and nothing else is started or loaded.
//
// Whether the sign-in form that the document comes with is shown: where somebody is signed in (device/signed_in.js notes it), what they had
// open comes instead, and the form would only flash. Until then it says "One moment…" in their language.
//
// A file that the document names may come damaged, replaced by a filter's page, or not at all; a browser keeps it so, and the page does
// not start. Then it is started from addresses that no cache has seen, until it does. The document names this script twice, for it may be
// lost as well.
(function () {
  var root = document.documentElement;
  if (/[#&][dnt]=/.test(location.hash)) {
    /** @type {any} */ (window).parikshaLink = location.hash;
    history.replaceState(null, "", location.pathname);
  }
  // The last that browsers learned of all that the page needs: tests/page/support.test.mjs holds the page to that.
  var isAble = typeof DecompressionStream === "function" && typeof AbortSignal === "function" && "timeout" in AbortSignal;
  if (isAble) return;
  // Then neither the rest of this script nor app.js begins.
  root.setAttribute("data-first", "outdated");
  root.setAttribute("data-page", "outdated");

  function tell() {
    var words = document.getElementById("outdated");
    var main = document.getElementById("main");
    if (!words || !main) return;
    main.textContent = "";
    main.appendChild(words);
    words.removeAttribute("hidden");
  }
  if (document.readyState === "loading") document.onreadystatechange = tell;
  else tell();
})();

(function () {
  /** What hangs so long is asked for anew. */
  var LIMIT_MS = 30000;
  var PAUSE_MIN_MS = 1000;
  var PAUSE_MAX_MS = 15000;

  var root = document.documentElement;
  if (root.getAttribute("data-first")) return;
  root.dataset.first = "here";
  try {
    if (localStorage.getItem("pariksha-signed-in") !== null) root.classList.add("taken");
    root.style.setProperty("--moment", JSON.stringify(localStorage.getItem("pariksha-moment") || "…"));
  } catch (blocked) {
    root.classList.add("taken");
  }

  // Without what makes the second address another.
  var home = /** @type {RegExpExecArray} */ (/^.*\/v\/\w+/.exec(/** @type {HTMLScriptElement} */ (document.currentScript).src))[0];
  var pauseMs = PAUSE_MIN_MS;

  /**
   * @param {"link" | "script"} tag
   * @param {object} properties
   */
  function add(tag, properties) {
    return document.head.appendChild(Object.assign(document.createElement(tag), properties));
  }

  // Only the fragment knows the link's language, so the document cannot name the texts.
  var link = /** @type {any} */ (window).parikshaLink || "";
  var language = (/[#&]l=([a-z]{2})\b/.exec(link) || [])[1] || root.lang;
  add("link", { rel: "preload", as: "fetch", crossOrigin: "anonymous", href: home + "/locales/" + language + ".json" });
  if (link) {
    root.classList.add("taken");
    add("script", { type: "module", integrity: root.dataset.parts || "", src: home + "/js/parts.js" });
  }

  /** @param {EventTarget} loading */
  function ended(loading) {
    return new Promise(function (resolve) {
      loading.addEventListener("load", resolve);
      if (loading !== window) loading.addEventListener("error", resolve);
      setTimeout(resolve, LIMIT_MS);
    });
  }

  function lookLater() {
    setTimeout(look, pauseMs * (0.5 + Math.random() / 2));
    pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS);
  }

  function look() {
    var style = /** @type {HTMLLinkElement} */ (document.querySelector("link[rel=stylesheet]"));
    // app.js notes it.
    var isUp = root.dataset.page !== undefined;
    if (isUp && style.sheet) return;
    root.classList.add("late");
    var fresh = home + "~" + Date.now() + "/";
    if (!style.sheet) style.href = fresh + "app.css";
    if (isUp) lookLater();
    else start(fresh + "js/app.js").then(lookLater);
  }

  /** @param {string} address */
  function start(address) {
    var named = /** @type {HTMLScriptElement} */ (document.querySelector("script[src$='app.js']"));
    var script = add("script", { type: "module", integrity: named.integrity, src: address });
    return ended(script).then(function () {
      script.remove();
    });
  }

  ended(window).then(look);
})();
