import { bindOpenKey, type KeyContext } from '../keys/key.ts';
import { Members, selectMembers } from '../members/members.tsx';
import { findSelectedIndex, orderMembers } from '../members/order.ts';
import type { PaneRecord } from '../records.ts';
import type { CursorStep } from '../reduce/action.ts';
import { type UiState, withOverlay } from '../state.ts';
import { Endpoints, selectEndpoints } from './endpoints.tsx';

/** The member table, or the endpoints until a member is known. */
export const membersPane: PaneRecord = {
  title: 'members',
  digit: '2',
  render(context, { host }) {
    if (context.view.members.length === 0) return <Endpoints {...selectEndpoints(context, host)} />;
    return <Members {...selectMembers(context)} />;
  },
  keys(context) {
    const { state, diagnosis } = context;
    if (diagnosis.badge.level !== 'ok' && state.selectedId === undefined)
      return [bindOpenKey('all steps', () => withOverlay(state, { kind: 'advice' }))];
    return [bindOpenKey('details', () => openSelectedMember(context))];
  },
  move: selectMember,
};

function openSelectedMember({ state, view }: KeyContext): UiState {
  const members = view ? orderMembers(view, state) : [];
  const selectedId = members[findSelectedIndex(members, state.selectedId)]?.id;
  return withOverlay({ ...state, selectedId }, { kind: 'detail' });
}

function selectMember(step: CursorStep, { state, view }: KeyContext): UiState {
  if (!view) return state;
  const members = orderMembers(view, state);
  // Nothing is selected initially, so the first step down selects the first member.
  const index = members.findIndex(({ id }) => id === state.selectedId);
  return { ...state, selectedId: members[step(index, members.length)]?.id };
}
