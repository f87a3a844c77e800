//! Selects the renderer of an environment.

use super::cached_tree::CachedTree;
use super::definition::Environment;
use super::directory::Directory;
use super::helm::Helm;
use super::inputs::RenderInputs;
use super::kustomize::Kustomize;
use super::renderer::Renderer;

pub const RENDERERS: [&dyn Renderer; 3] = [&Kustomize, &Helm, &Directory];

pub fn renderer_of(environment: &Environment) -> &'static dyn Renderer {
    match environment {
        Environment { kustomize: Some(_), .. } => &Kustomize,
        Environment { chart: Some(_), .. } => &Helm,
        _ => &Directory,
    }
}

pub fn inputs_of(environment: &Environment, files: &CachedTree<'_>) -> RenderInputs {
    renderer_of(environment).inputs(environment, files)
}
