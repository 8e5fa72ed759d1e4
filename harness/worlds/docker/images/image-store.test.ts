import Docker from 'dockerode';
import { expect, test } from 'vitest';
import { mockEngine } from '../testing/mock-engine.ts';
import { removeImage, storedImages } from './image-store.ts';
import { referenceOf } from './images.ts';

test('unused images are identified, and one that a container uses is not removed', async () => {
  const recipe = { name: 'store', packages: ['store-server'] };
  const image = (Id: string, tag: string) => ({
    Id,
    RepoTags: [tag],
    Size: 1,
    Labels: { 'pitchpole.image': 'store' },
  });
  const label = { CreatedBy: '/bin/sh -c #(nop)  LABEL pitchpole.image=store' };
  const mock = await mockEngine({
    '/images/json': [
      200,
      [
        image('old', 'pitchpole/store:000000000000'),
        image('new', referenceOf(recipe)),
        image('bare', '<none>:<none>'),
        image('user', 'shop:latest'),
        image('tagged', 'pitchpole/store:mine'),
        image('derived', '<none>:<none>'),
      ],
    ],
    '/images/pitchpole/store:000000000000': [409, { message: 'a container uses it' }],
    '/images/derived/history': [200, [{ CreatedBy: 'COPY . /app' }, label]],
    '/images/': [200, [label]],
  });
  try {
    const engine = new Docker({ socketPath: mock.socketPath });
    const images = await storedImages(engine, [recipe]);
    expect(images.map(({ id, isCurrent }) => [id, isCurrent])).toEqual([
      ['new', true],
      ['old', false],
      ['bare', false],
    ]);
    const [, old, bare] = images;
    expect(await removeImage(engine, old as (typeof images)[number])).toContain('a container uses it');
    expect(await removeImage(engine, bare as (typeof images)[number])).toBeUndefined();
  } finally {
    mock.close();
  }
});

test('every input of an image changes its tag', () => {
  const recipe = { name: 'store', packages: ['store-server'] };
  const tags = [
    recipe,
    { ...recipe, prepare: 'true' },
    { ...recipe, jars: ['a:b:1'] },
    { ...recipe, packages: ['other'] },
  ];
  expect(new Set(tags.map(referenceOf)).size).toBe(tags.length);
});
