import { casesOf, engineSettings } from '../known-settings.ts';
import type { SettingsCase } from '../settings-case.ts';

export const cases: readonly SettingsCase[] = casesOf(engineSettings);
