import { metadataProblem } from '../../server/metadata-problem.ts';
import { errorResponse, multiError, multiErrorResponse } from '../../wire/server-error.ts';
import { customMetadataProblems } from '../custom-metadata.ts';

type Metadata = Readonly<Record<string, string>>;

export function checkMetadata(owner: 'entity' | 'group', metadata: Metadata = {}): void {
  const problem = metadataProblem(metadata);
  if (problem !== undefined) throw multiErrorResponse(`invalid ${owner} metadata: ${problem}`);
}

export function checkAliasMetadata(metadata: Metadata = {}): void {
  const problems = customMetadataProblems(metadata);
  if (problems.length > 0) throw errorResponse(multiError(...problems), 500);
}
