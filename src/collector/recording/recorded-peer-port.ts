import * as z from 'zod';
import type { PeerPortSample } from '../../model/sample/peer-port-sample.ts';
import { type FieldsOf, time } from './recorded-fields.ts';

export const peerPort = z.object({ at: time } satisfies FieldsOf<PeerPortSample>);
