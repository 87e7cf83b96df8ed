import { casesOf, sysSettings } from '../known-settings.ts';
import type { SettingsCase } from '../settings-case.ts';

export const cases: readonly SettingsCase[] = casesOf(sysSettings);
