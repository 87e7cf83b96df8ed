import { type Field, type FieldList, value } from '../../http/request/field-list.ts';
import type { Entity, EntityRequest, Group, GroupRequest } from './identity-types.ts';

const policies: Field = { wrongNames: ['token_policies', 'policy'] };
const metadata: Field = { wrongNames: ['custom_metadata'] };

const ofRecords = {
  id: null,
  name: null,
  creation_time: null,
  last_update_time: null,
  namespace_id: null,
  scim_client_id: null,
} as const;

export const entityFields: FieldList<EntityRequest, Entity> = {
  fields: { policies, metadata, disabled: { wrongNames: ['enabled'] } },
  others: {
    ...ofRecords,
    aliases: null,
    group_ids: null,
    direct_group_ids: null,
    inherited_group_ids: null,
    merged_entity_ids: null,
    external_id: null,
  },
};

export const groupFields: FieldList<GroupRequest, Group> = {
  fields: { policies, metadata, type: value, member_entity_ids: value, member_group_ids: value },
  others: { ...ofRecords, alias: null, parent_group_ids: null, modify_index: null },
};
