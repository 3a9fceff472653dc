/** The CodeMirror view of a story: highlighting, completion and error marks. */

import { acceptCompletion, autocompletion } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { defineLanguageFacet, HighlightStyle, indentService, indentUnit, Language, syntaxHighlighting, syntaxTree } from "@codemirror/language";
import { lintGutter, nextDiagnostic, setDiagnostics } from "@codemirror/lint";
import { EditorView, highlightActiveLine, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { parser } from "@lezer/markdown";
import { completionsFor } from "../../pure/editor/completion.js";

/** @typedef {import("../../state/editor/session.js").EditorSession} EditorSession */

// @codemirror/lang-markdown would also bundle parsers for HTML, CSS and JavaScript.
const markdown = new Language(defineLanguageFacet(), parser);

const highlighting = HighlightStyle.define([
  { tag: tags.heading, fontWeight: "700" },
  { tag: tags.strong, fontWeight: "700" },
  { tag: tags.emphasis, fontStyle: "italic" },
  { tag: [tags.monospace, tags.url], color: "var(--v0)" },
  { tag: tags.comment, color: "var(--faint)" },
]);

const theme = EditorView.theme({
  "&": { height: "100%", background: "var(--sheet)" },
  "&.cm-focused": { outline: "1px solid var(--accent)", outlineOffset: "-1px" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.5", overscrollBehavior: "contain" },
  ".cm-content": { caretColor: "var(--ink)", outline: "none" },
  ".cm-gutters": { background: "var(--paper)", color: "var(--faint)", border: "none" },
  ".cm-activeLine": { background: "var(--wash)" },
  ".cm-lintRange-error": { backgroundColor: "var(--bad-wash)" },
  ".cm-tooltip": { background: "var(--sheet)", border: "1px solid var(--edge)", boxShadow: "var(--shadow)", maxWidth: "min(520px, 94vw)" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { fontFamily: "var(--mono)", maxWidth: "100%", maxHeight: "14em" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": { padding: "5px 8px" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": { background: "var(--accent)", color: "var(--on)" },
  ".cm-completionDetail": { font: "13px var(--sans)", marginLeft: "1em" },
});

/**
 * @param {Element} parent in a shadow root, where CodeMirror uses adopted style sheets, which the content security policy allows
 * @param {EditorSession} session
 */
export function createCodeView(parent, session) {
  return new EditorView({
    parent,
    doc: session.draft?.text ?? "",
    extensions: [
      markdown,
      syntaxHighlighting(highlighting),
      theme,
      lineNumbers(),
      lintGutter(),
      highlightActiveLine(),
      history(),
      indentUnit.of("    "),
      // A new line keeps the indentation of the previous one.
      indentService.of(() => null),
      EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ "aria-label": "Story Markdown", tabindex: "0" }),
      autocompletion({ override: [(context) => complete(context, session)], icons: false, activateOnCompletion: ({ label }) => /[-=. ]$/.test(label) }),
      keymap.of([{ key: "Tab", run: acceptCompletion }, { key: "F8", run: nextDiagnostic }, ...defaultKeymap, ...historyKeymap]),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged) session.edit(state.doc.toString());
        session.moveTo(state.doc.lineAt(state.selection.main.head).number);
      }),
    ],
  });
}

/**
 * Chromium would copy the selection's highlighting into a style attribute, which violates the content security policy.
 * @param {InputEvent} event
 * @param {EditorView} view
 */
function typeOverSelection({ inputType, data, cancelable }, view) {
  if (inputType !== "insertText" || data === null || !cancelable || view.state.selection.main.empty) return false;
  view.dispatch(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
  return true;
}

/**
 * @param {import("@codemirror/autocomplete").CompletionContext} context
 * @param {EditorSession} session
 */
async function complete({ state, pos, explicit }, session) {
  const line = state.doc.lineAt(pos);
  const before = state.sliceDoc(line.from, pos);
  if (!explicit && /(^|[^:,]\s|.`)$/.test(before)) return null;
  const isCode = /^( {4}|\t)/.test(before) || (!/^\s*(```|~~~)/.test(before) && /^(CodeText|FencedCode)$/.test(syntaxTree(state).resolveInner(pos, -1).name));
  const place = isCode ? "code" : /^##/m.test(state.sliceDoc(0, pos)) ? "card" : "header";
  // Ignore a failed download here. It is reported with the story's errors.
  const vocabulary = await session.vocabulary().catch(() => null);
  const found = vocabulary && completionsFor(before, place, vocabulary);
  if (!found) return null;
  // Enter must start a new line after a finished word or a number, and not pick a similar option.
  const isFinished = found.options.some(({ label }) => label === found.typed) || /(^|[-.])v?\d+$/.test(found.typed);
  return isFinished && !explicit ? null : { from: pos - found.typed.length, options: found.options, filter: !found.isFinal };
}

/** @param {EditorView} view @param {number} number */
const lineOf = ({ state: { doc } }, number) => doc.line(Math.max(1, Math.min(number, doc.lines)));

/** @param {EditorView} view @param {EditorSession["problems"]} problems */
export function markProblems(view, problems) {
  const diagnostics = problems.map(({ line, message, isWarning }) => {
    const { to, text } = lineOf(view, line);
    return { from: to - text.trimStart().length, to, message, severity: /** @type {"warning" | "error"} */ (isWarning ? "warning" : "error") };
  });
  // The list of errors takes space from the text, and must not cover the cursor.
  view.dispatch(setDiagnostics(view.state, diagnostics), { scrollIntoView: view.hasFocus && problems.length > 0 });
}

/** An edit that Ctrl+Z undoes. @param {EditorView} view @param {string} text */
export function replaceText(view, text) {
  const { doc, selection } = view.state;
  if (text !== doc.toString())
    view.dispatch({ changes: { from: 0, to: doc.length, insert: text }, selection: { anchor: Math.min(selection.main.head, text.length) } });
  view.focus();
}

/** @param {EditorView} view @param {number} line */
export function goToLine(view, line) {
  view.dispatch({ selection: { anchor: lineOf(view, line).to }, scrollIntoView: true });
  view.focus();
}
