import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { resolveHostRuntime } from './executable.ts';

/** Third-party code that the executable contains as part of Bun. */
export type RuntimePart = {
  readonly name: string;
  /** The key in Bun's `process.versions`, if there is one. */
  readonly versionKey?: string;
  /** SPDX expression. The license texts are in scripts/licences. */
  readonly licence: string;
  /** Copyright holders, from the component's license file. */
  readonly holders: string;
  readonly source: string;
  /** An attribution that the license requires. */
  readonly note?: string;
};

const github = (path: string) => `https://github.com/${path}`;
const npm = (name: string) => `https://www.npmjs.com/package/${name}`;
const joyent = 'Joyent, Inc. and other Node contributors';

/** Copyright holders of the npm packages that Bun embeds as polyfills. All are MIT-licensed. */
const polyfills = {
  acorn: '2012-2022 various contributors',
  'acorn-walk': '2012-2020 various contributors',
  assert: joyent,
  'browserify-zlib': `2014-2015 Devon Govett; ${joyent}`,
  buffer: 'Feross Aboukhadijeh, and other contributors',
  'constants-browserify': 'its authors',
  'crypto-browserify': '2013 Dominic Tarr',
  'domain-browser': '2013 Bevry Pty Ltd',
  events: joyent,
  'https-browserify': 'James Halliday',
  'os-browserify': '2017 CoderPuppy',
  'path-browserify': joyent,
  process: '2013 Roman Shtylman',
  punycode: 'Mathias Bynens',
  'querystring-es3': '2012 Irakli Gozalishvili',
  'stream-browserify': 'James Halliday',
  'stream-http': '2015 John Hiesey',
  string_decoder: joyent,
  'timers-browserify': `2012 J. Ryan Stinnett; ${joyent}`,
  'tty-browserify': 'its authors',
  url: `2014 ${joyent}`,
  util: joyent,
  'vm-browserify': 'its authors',
};

/** Bun and the components that it links or embeds on Linux, according to docs/project/license in its release. */
export const runtimeParts: readonly RuntimePart[] = [
  { name: 'Bun', versionKey: 'bun', licence: 'MIT', holders: 'the authors of Bun', source: github('oven-sh/bun') },
  {
    name: 'JavaScriptCore, WTF and bmalloc of WebKit',
    versionKey: 'webkit',
    licence: 'LGPL-2.0-or-later AND BSD-2-Clause AND BSD-3-Clause',
    holders: '1999-2001 Harri Porten; 2001 Peter Kelly; 2003-2026 Apple Inc.; and others, named in each file',
    source: github('oven-sh/WebKit'),
  },
  {
    name: 'TinyCC',
    versionKey: 'tinycc',
    licence: 'LGPL-2.1-or-later',
    holders: '2001-2004 Fabrice Bellard, and others, named in each file',
    source: github('oven-sh/tinycc'),
  },
  {
    name: 'BoringSSL',
    versionKey: 'boringssl',
    licence: 'Apache-2.0 AND ISC AND MIT',
    holders: '1995-2026 the OpenSSL Project Authors; 2014-2026 Google Inc.; 2015-2020 the fiat-crypto authors',
    source: 'https://boringssl.googlesource.com/boringssl/',
  },
  {
    name: 'Brotli',
    licence: 'MIT',
    holders: '2009, 2010, 2013-2016 the Brotli Authors',
    source: github('google/brotli'),
  },
  {
    name: 'c-ares',
    versionKey: 'ares',
    licence: 'MIT',
    holders: '1998 Massachusetts Institute of Technology; 2007-2026 Daniel Stenberg with many contributors',
    source: github('c-ares/c-ares'),
  },
  {
    name: 'HdrHistogram_c',
    licence: 'BSD-2-Clause',
    holders: '2012-2014 Gil Tene; 2014 Michael Barker; 2014 Matt Warren; 2015 Philip Orwig',
    source: github('HdrHistogram/HdrHistogram_c'),
  },
  {
    name: 'Highway',
    licence: 'Apache-2.0',
    holders: 'the Highway Project Authors',
    source: github('google/highway'),
  },
  {
    name: 'ICU',
    versionKey: 'icu',
    licence: 'Unicode-3.0',
    holders: '2016-2026 Unicode, Inc.; 1995-2016 International Business Machines Corporation and others',
    source: github('unicode-org/icu'),
  },
  {
    name: 'libarchive',
    licence: 'BSD-2-Clause AND BSD-3-Clause',
    holders: '2003-2018 Tim Kientzle, and others, named in each file; the Regents of the University of California',
    source: github('libarchive/libarchive'),
  },
  {
    name: 'libbase64',
    licence: 'BSD-2-Clause',
    holders: '2005-2007 Nick Galbreath; 2015-2017 Wojciech Mula; 2016-2017 Matthieu Darbois; 2013-2022 Alfred Klomp',
    source: github('aklomp/base64'),
  },
  {
    name: 'libdeflate',
    licence: 'MIT',
    holders: '2016 Eric Biggers',
    source: github('ebiggers/libdeflate'),
  },
  {
    name: 'libjpeg-turbo',
    licence: 'BSD-3-Clause AND Zlib',
    note: 'This software is based in part on the work of the Independent JPEG Group.',
    holders: '1991-2026 the libjpeg-turbo Project and many others',
    source: github('libjpeg-turbo/libjpeg-turbo'),
  },
  {
    name: 'libspng',
    licence: 'BSD-2-Clause AND libpng-2.0',
    holders: '2018-2023 Randy; 1995-2019 the PNG Reference Library Authors; 2018-2019 Cosmin Truta',
    source: github('randy408/libspng'),
  },
  { name: 'libwebp', licence: 'BSD-3-Clause', holders: '2010 Google Inc.', source: github('webmproject/libwebp') },
  {
    name: 'llhttp',
    versionKey: 'llhttp',
    licence: 'MIT',
    holders: '2018 Fedor Indutny',
    source: github('nodejs/llhttp'),
  },
  {
    name: 'lol-html',
    versionKey: 'lolhtml',
    licence: 'BSD-3-Clause',
    holders: '2019 Cloudflare, Inc.; 2019 Ivan Nikulin',
    source: github('cloudflare/lol-html'),
  },
  {
    name: 'ls-hpack, with xxHash',
    licence: 'MIT AND BSD-2-Clause',
    holders: '2018 LiteSpeed Technologies Inc; 2012-2016 Yann Collet',
    source: github('litespeedtech/ls-hpack'),
  },
  {
    name: 'ls-qpack',
    licence: 'MIT',
    holders: '2018-2021 LiteSpeed Technologies Inc',
    source: github('litespeedtech/ls-qpack'),
  },
  {
    name: 'lsquic',
    licence: 'MIT AND BSD-3-Clause',
    holders: '2017-2018 LiteSpeed Technologies Inc; 2015 the Chromium Authors',
    source: github('litespeedtech/lsquic'),
  },
  {
    name: 'mimalloc',
    versionKey: 'mimalloc',
    licence: 'MIT',
    holders: '2018-2026 Microsoft Corporation, Daan Leijen',
    source: github('microsoft/mimalloc'),
  },
  {
    name: 'picohttpparser',
    licence: 'MIT',
    holders: '2009-2014 Kazuho Oku, Tokuhiro Matsuno, Daisuke Murase',
    source: github('h2o/picohttpparser'),
  },
  {
    name: 'simdutf',
    licence: 'Apache-2.0',
    holders: '2021 the simdutf authors',
    source: github('simdutf/simdutf'),
  },
  {
    name: 'SQLite',
    versionKey: 'sqlite',
    licence: 'blessing',
    holders: 'nobody: it is in the public domain',
    source: 'https://sqlite.org',
  },
  {
    name: 'uSockets and uWebSockets',
    versionKey: 'usockets',
    licence: 'Apache-2.0',
    holders: 'Alex Hultman and others',
    source: github('uNetworking/uWebSockets'),
  },
  {
    name: 'zlib-ng',
    versionKey: 'zlib',
    licence: 'Zlib',
    holders: '1995-2025 Jean-loup Gailly and Mark Adler',
    source: github('zlib-ng/zlib-ng'),
  },
  {
    name: 'Zstandard',
    versionKey: 'zstd',
    licence: 'BSD-3-Clause',
    holders: 'Meta Platforms, Inc. and affiliates',
    source: github('facebook/zstd'),
  },
  {
    name: 'Parts of TigerBeetle',
    licence: 'Apache-2.0',
    holders: 'TigerBeetle, Inc. and others',
    source: github('tigerbeetle/tigerbeetle'),
  },
  { name: 'Parts of esbuild', licence: 'MIT', holders: '2020 Evan Wallace', source: github('evanw/esbuild') },
  {
    name: 'Parts of Lightning CSS and Servo',
    licence: 'MPL-2.0',
    holders: 'their authors; the changed sources are part of Bun’s',
    source: github('parcel-bundler/lightningcss'),
  },
  {
    name: 'Parts of TypeScript',
    versionKey: 'typescript',
    licence: 'Apache-2.0',
    holders: 'Microsoft Corporation',
    source: github('microsoft/typescript-go'),
  },
  ...Object.entries(polyfills).map(([name, holders]) => ({ name, licence: 'MIT', holders, source: npm(name) })),
];

/** Returns Bun's `process.versions`, which has a version or commit for each component. */
export async function readRuntimeVersions(): Promise<Readonly<Record<string, string>>> {
  const { stdout } = await promisify(execFile)(await resolveHostRuntime(), ['-p', 'JSON.stringify(process.versions)']);
  return JSON.parse(stdout);
}
