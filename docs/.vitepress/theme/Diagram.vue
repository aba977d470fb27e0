<script setup>
import { useData } from 'vitepress'
import { onMounted, ref, watch } from 'vue'

const props = defineProps({ source: String })
const { isDark } = useData()
const svg = ref('')

async function draw() {
  const { default: mermaid } = await import('mermaid')
  mermaid.initialize({
    startOnLoad: false,
    theme: isDark.value ? 'dark' : 'neutral',
    sequence: { mirrorActors: false, width: 100, actorMargin: 20 },
  })
  const id = `diagram-${Math.random().toString(36).slice(2)}`
  svg.value = (await mermaid.render(id, decodeURIComponent(props.source))).svg
}

onMounted(() => watch(isDark, draw, { immediate: true }))
</script>

<template>
  <div class="diagram" v-html="svg" />
</template>
