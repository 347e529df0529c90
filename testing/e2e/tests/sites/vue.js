// @ts-nocheck
// A blog in Vue, whose router keeps the layout, and puts the elements of earlier pages back.
import { createApp } from 'vue/dist/vue.esm-bundler.js';
import { createRouter, createWebHistory } from 'vue-router';

const post = (name) => ({ template: `<seesaw-counter visit name="${name}" />` });
const routes = [
  { path: '/a/', component: post('page-tea') },
  { path: '/b/', component: post('page-coffee') },
];
const app = createApp({
  template: `<router-link id="a" to="/a/">Tea</router-link>
    <router-link id="b" to="/b/">Coffee</router-link>
    <seesaw-counter visit :button="false" :name="null" />
    <seesaw-counter button unique>Like</seesaw-counter>
    <router-view v-slot="{ Component }"><keep-alive><component :is="Component" /></keep-alive></router-view>`,
});
app.config.compilerOptions.isCustomElement = (tag) => tag === 'seesaw-counter';
app.use(createRouter({ history: createWebHistory(), routes })).mount('#app');
