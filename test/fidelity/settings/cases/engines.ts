import { casesOf, engineSettings } from '../known-settings.ts';

export const cases = casesOf(engineSettings);
