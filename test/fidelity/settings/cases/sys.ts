import { casesOf, sysSettings } from '../known-settings.ts';

export const cases = casesOf(sysSettings);
