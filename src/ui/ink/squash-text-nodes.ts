import inkSquashTextNodes from '../../../node_modules/ink/build/squash-text-nodes.js';
import { textBlock } from './text-block.ts';

type TextNode = Parameters<typeof inkSquashTextNodes>[0];

/**
 * Stands in for Ink's own way to the text of an element, which looks for control sequences in it twice a frame. An element of simple texts
 * says just these.
 */
export default function squashTextNodes(node: TextNode): string {
  let text = '';
  for (const child of node.childNodes) {
    if (child.nodeName !== '#text') return inkSquashTextNodes(node);
    text += child.nodeValue;
  }
  return textBlock(text).simple ? text : inkSquashTextNodes(node);
}
