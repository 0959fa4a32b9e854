/**
 * Re-exports ProseMirror. The server provides prosemirror.js, which is not in the repository (ADR 56).
 */
import { pm } from "../prosemirror.js";

export const { commands, history, tables } = pm;
export const { keymap } = pm.keymap;
export const { DOMSerializer, Fragment, Schema, Slice } = pm.model;
export const { EditorState, Plugin, Selection } = pm.state;
export const { Decoration, DecorationSet, EditorView } = pm.view;
