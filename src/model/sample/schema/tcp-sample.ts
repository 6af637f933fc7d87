import * as z from 'zod';
import { zUnsigned } from './fields.ts';

export const tcpSampleSchema = z.object({ sent: zUnsigned, retransmitted: zUnsigned });
