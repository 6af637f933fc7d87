import type { ReactElement } from 'react';
import { listForms } from '../../model/core/message.ts';
import { fitText } from '../../text/width.ts';
import type { Frame } from '../frame.ts';
import { Lines } from '../widgets/lines.tsx';
import { span } from '../widgets/row.ts';

const label = ' DEMO RECORDING';

/** The line above the screen of `etcdoc demo`. No overlay or message covers it. */
export function DemoBanner({ frame: { host, view, columns, display } }: { readonly frame: Frame }): ReactElement {
  const caption = view && host.getDemoCaption?.(view.at);
  const forms = [...(caption ? listForms(caption) : []).map((text) => `${label}  ${text}`), label];
  const text = forms.find(({ length }) => length <= columns) ?? 'DEMO';
  return <Lines area={{ columns, rows: 1, display }} lines={[[span(fitText(text, columns), 'past')]]} />;
}
