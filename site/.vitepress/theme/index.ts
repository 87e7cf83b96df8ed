import type { Theme } from 'vitepress';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { h } from 'vue';
import './style.css';

/** The menu button of a phone needs a script. Without one, the menu is below the page, and this link leads there. */
const menuLink = () => h('a', { class: 'menu-link', href: '#VPSidebarNav' }, 'All pages');

export default {
  extends: DefaultTheme,
  Layout: () => h(DefaultTheme.Layout, null, { 'nav-bar-content-after': menuLink }),
} satisfies Theme;
